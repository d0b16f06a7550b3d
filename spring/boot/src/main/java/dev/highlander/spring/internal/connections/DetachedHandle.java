package dev.highlander.spring.internal.connections;

import dev.highlander.jdbc.internal.connection.Abort;
import dev.highlander.jdbc.internal.connection.DetachedCall;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Makes a handler's calls of a pooled connection on another thread, because an abort does not end them all. DBCP connects to the server
 * while it takes an aborted connection back, and c3p0 lets the abort wait for a commit. Statements are not wrapped.
 */
final class DetachedHandle implements InvocationHandler {
    private final Connection handle;
    private final Connection driver;
    private final HandlerConnections owner;

    /** Once this is false, the driver's connection is aborted, or may have another borrower. */
    private final AtomicBoolean mayAbort = new AtomicBoolean(true);

    private DetachedHandle(Connection handle, HandlerConnections owner) {
        this.handle = handle;
        this.driver = Abort.driverOf(handle);
        this.owner = owner;
    }

    /** Returns a proxy with all public interfaces of {@code handle}. */
    static Connection of(Connection handle, HandlerConnections owner) {
        ClassLoader loader = handle.getClass().getClassLoader();
        Class<?>[] interfaces = ClassUtils.getAllInterfacesForClassAsSet(handle.getClass(), loader).stream()
                .filter(type -> Modifier.isPublic(type.getModifiers()))
                .toArray(Class<?>[]::new);
        return (Connection) Proxy.newProxyInstance(loader, interfaces, new DetachedHandle(handle, owner));
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, @Nullable Object[] arguments) throws SQLException {
        if (method.getName().equals("equals")) {
            // Spring closes the connection that a statement names, unless it equals that of the transaction.
            return self == arguments[0] || handle.equals(arguments[0]);
        }
        if (method.getName().equals("close")) {
            mayAbort.set(false);
        }
        // Other threads reach the pool directly, because the abort itself comes this way.
        if (!owner.equals(HandlerCutOff.ofCurrentThread())
                || !List.of(method.getExceptionTypes()).contains(SQLException.class)) {
            return call(method, arguments);
        }
        return DetachedCall.run(() -> Optional.ofNullable(call(method, arguments)), this::giveUp, late -> {})
                .orElse(null);
    }

    /** Aborts behind the handle, because the call that stays behind holds locks that the handler's statements need. */
    private @Nullable SQLException giveUp() {
        SQLException refusal = owner.refusalIfDue();
        if (refusal != null && mayAbort.getAndSet(false)) {
            DetachedCall.THREADS.execute(() -> owner.abort(driver));
        }
        return refusal;
    }

    private @Nullable Object call(Method method, @Nullable Object[] arguments) throws SQLException {
        try {
            return method.invoke(handle, arguments);
        } catch (ReflectiveOperationException e) {
            throw DetachedCall.unchecked(Objects.requireNonNullElse(e.getCause(), e));
        }
    }
}
