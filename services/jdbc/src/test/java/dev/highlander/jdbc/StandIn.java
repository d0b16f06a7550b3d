package dev.highlander.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/** Data sources that give the name of another product, fail, or are watched. */
final class StandIn {
    private StandIn() {}

    /** {@code translate} gets each prepared statement. */
    static DataSource of(String url, String product, UnaryOperator<String> translate) {
        return proxy(
                DataSource.class,
                (self, method, arguments) -> method.getName().equals("getConnection")
                        ? named(DriverManager.getConnection(url), product, translate)
                        : false);
    }

    interface Watcher {
        void executed(String sql) throws SQLException;
    }

    /** {@code watcher} gets each prepared statement after the database has executed it. */
    static DataSource watched(String url, Watcher watcher) {
        return proxy(DataSource.class, (self, method, arguments) -> switch (method.getName()) {
            case "getConnection" -> watched(DriverManager.getConnection(url), watcher);
            case "getLoginTimeout" -> 0;
            default -> false;
        });
    }

    private static Connection watched(Connection real, Watcher watcher) {
        return proxy(Connection.class, (self, method, arguments) -> {
            Object made = call(real, method, arguments);
            if (!(made instanceof PreparedStatement)) {
                return made;
            }
            return proxy(PreparedStatement.class, (statement, called, values) -> {
                Object result = call(made, called, values);
                if (called.getName().equals("execute")) {
                    watcher.executed((String) arguments[0]);
                }
                return result;
            });
        });
    }

    static DataSource throwing(Exception failure) {
        return proxy(DataSource.class, (self, method, arguments) -> {
            throw failure;
        });
    }

    private static Connection named(Connection real, String product, UnaryOperator<String> translate) {
        DatabaseMetaData data = proxy(DatabaseMetaData.class, (self, method, arguments) -> switch (method.getName()) {
            case "getDatabaseProductName" -> product;
            case "getDatabaseProductVersion" -> "5.5.30";
            default -> call(real.getMetaData(), method, arguments);
        });
        return proxy(Connection.class, (self, method, arguments) -> {
            if (method.getName().equals("prepareStatement")) {
                arguments[0] = translate.apply((String) arguments[0]);
            }
            return method.getName().equals("getMetaData") ? data : call(real, method, arguments);
        });
    }

    private static Object call(Object on, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(on, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(StandIn.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
