package dev.highlander.jdbc.datasource;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Wrapper;
import javax.sql.DataSource;

/** A data source below a pool whose connections wrap those of a driver, and refuse an abort. */
final class WrappingSource {
    private WrappingSource() {}

    static DataSource of(String url, boolean unwraps) {
        return proxy(DataSource.class, (self, method, arguments) -> switch (method.getName()) {
            case "getConnection" -> wrap(DriverManager.getConnection(url), unwraps);
            case "getLoginTimeout" -> 0;
            case "isWrapperFor" -> false;
            default -> null;
        });
    }

    private static Connection wrap(Connection real, boolean unwraps) {
        return proxy(Connection.class, (self, method, arguments) -> {
            String name = method.getName();
            if (!unwraps && method.getDeclaringClass() == Wrapper.class) {
                throw new AbstractMethodError(name); // as in a driver from before JDBC 4
            }
            if (name.equals("abort")) {
                throw new SQLFeatureNotSupportedException(name);
            }
            try {
                return method.invoke(real, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(WrappingSource.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
