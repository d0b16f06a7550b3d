package dev.highlander.jdbc.internal.loan;

import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commonest calls of a scan. {@link JdbcProxy} makes them without reflection, which would cost more than the driver's own work. */
enum ColumnGetter {
    INT("getInt"),
    LONG("getLong"),
    STRING("getString"),
    OBJECT("getObject");

    private final String methodName;

    ColumnGetter(String methodName) {
        this.methodName = methodName;
    }

    /** Null unless {@code method} is one of these, and takes only the index of a column. */
    static @Nullable ColumnGetter of(Method method) {
        boolean takesIndex = method.getDeclaringClass() == ResultSet.class
                && List.of(method.getParameterTypes()).equals(List.of(int.class));
        return Stream.of(values())
                .filter(each -> takesIndex && each.methodName.equals(method.getName()))
                .findAny()
                .orElse(null);
    }

    @Nullable
    Object read(ResultSet rows, int column) throws SQLException {
        return switch (this) {
            case INT -> rows.getInt(column);
            case LONG -> rows.getLong(column);
            case STRING -> rows.getString(column);
            case OBJECT -> rows.getObject(column);
        };
    }
}
