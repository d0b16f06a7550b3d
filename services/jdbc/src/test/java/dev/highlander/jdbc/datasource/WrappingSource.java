package dev.highlander.jdbc.datasource;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Wrapper;
import javax.sql.DataSource;

/** A data source below a pool whose connections wrap those of a driver, and refuse an abort. Their generated keys have no fetch size. */
final class WrappingSource {
    private WrappingSource() {}

    static DataSource of(String url, boolean unwraps) {
        return proxy(DataSource.class, (self, method, arguments) -> switch (method.getName()) {
            case "getConnection" -> wrap(Connection.class, DriverManager.getConnection(url), unwraps);
            case "getLoginTimeout" -> 0;
            case "isWrapperFor" -> false;
            default -> null;
        });
    }

    private static Object wrap(Class<?> type, Object real, boolean unwraps) {
        return proxy(type, (self, method, arguments) -> {
            String name = method.getName();
            if (!unwraps && method.getDeclaringClass() == Wrapper.class) {
                throw new AbstractMethodError(name); // as in a driver from before JDBC 4
            }
            if (name.equals("abort")) {
                throw new SQLFeatureNotSupportedException(name);
            }
            if (name.equals("getFetchSize")) {
                throw new SQLFeatureNotSupportedException(name, "0A000");
            }
            try {
                Object result = method.invoke(real, arguments);
                boolean isWrapped = name.equals("createStatement") || name.equals("getGeneratedKeys");
                return isWrapped ? wrap(method.getReturnType(), result, unwraps) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(WrappingSource.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
