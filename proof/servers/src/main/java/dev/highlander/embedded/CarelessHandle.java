package dev.highlander.embedded;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;

/**
 * A pool's handle of a real connection. As in Agroal 3.0, its {@code abort} only closes the handle, so the driver goes on and the pool
 * never gets the connection back. Unlike Agroal's, it even unwraps after its close.
 */
public final class CarelessHandle {
    private final Connection connection;
    private volatile boolean closed;
    private volatile boolean returned;

    public CarelessHandle(Connection driver) {
        connection = (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, (_, method, arguments) -> {
                    String name = method.getName();
                    if (name.equals("close") || name.equals("abort")) {
                        if (!closed && name.equals("close")) {
                            returned = true;
                        }
                        closed = true;
                        return null;
                    }
                    try {
                        return closed && name.equals("isClosed") ? true : method.invoke(driver, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    public Connection connection() {
        return connection;
    }

    public boolean isReturned() {
        return returned;
    }
}
