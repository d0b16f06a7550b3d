package dev.highlander.jdbc.internal.connection;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.sql.Connection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The socket of a driver's connection. No driver has a public way to it, so this class reads their private fields.
 *
 * <p>After an ordinary close, the kernel goes on sending for about two minutes, so an aborted commit can still arrive when a network cut
 * heals. While this socket is <em>armed</em>, a close resets it instead, and the kernel drops what it has not delivered.
 */
public final class DriverSocket {
    /** How long an ordinary close may take. */
    private static final long CLOSE_MILLIS = 50;

    private final Socket socket;

    /** Whether the driver connects again when this socket fails, inside the call that has failed. */
    private final boolean reconnects;

    /** Several threads may share a connection. */
    private int armedCalls;

    private boolean isArmed;

    private DriverSocket(Socket socket, boolean reconnects) {
        this.socket = socket;
        this.reconnects = reconnects;
    }

    /** Null if this version of the driver keeps its socket elsewhere, if its module hides it, or if it also has one to a replica. */
    public static @Nullable DriverSocket of(KnownDriver kind, Connection driver) {
        boolean hasHosts = kind == KnownDriver.MARIADB && read(driver, List.of("client", "currentClient")) != null;
        List<String> path = switch (kind) {
            case POSTGRES -> List.of("queryExecutor", "pgStream", "connection");
            case MYSQL -> List.of("session", "protocol", "socketConnection", "mysqlSocket");
            case MYSQL_FAILOVER ->
                List.of("currentConnection", "session", "protocol", "socketConnection", "mysqlSocket");
            case MARIADB -> hasHosts ? List.of("client", "currentClient", "socket") : List.of("client", "socket");
            case H2 -> List.of();
        };
        boolean hasReplicas = hasHosts && read(driver, List.of("client", "primaryClient")) != null;
        return !hasReplicas && read(ownerOf(driver), path) instanceof Socket socket
                ? new DriverSocket(socket, hasHosts || kind == KnownDriver.MYSQL_FAILOVER)
                : null;
    }

    /**
     * Returns the object that has the fields of {@code connection}, which for most is the connection itself. Unlike Connector/J's proxy for
     * several hosts, it answers {@code hashCode} without waiting for a call in progress.
     */
    public static Object ownerOf(Connection connection) {
        if (connection instanceof Proxy) {
            return Proxy.getInvocationHandler(connection);
        }
        return connection.getClass().getName().equals("com.mysql.cj.jdbc.ha.MultiHostMySQLConnection")
                ? Objects.requireNonNullElse(read(connection, "thisAsProxy"), connection)
                : connection;
    }

    private static @Nullable Object read(Object owner, List<String> path) {
        Object found = owner;
        for (String name : path) {
            found = found == null ? null : read(found, name);
        }
        return found;
    }

    private static @Nullable Object read(Object owner, String name) {
        for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
            try {
                Field field = type.getDeclaredField(name);
                return field.trySetAccessible() ? field.get(owner) : null;
            } catch (ReflectiveOperationException | LinkageError _) {
                // A superclass may have it.
            }
        }
        return null;
    }

    public int localPort() {
        return socket.getLocalPort();
    }

    public boolean isClosed() {
        return socket.isClosed();
    }

    /** Whether the driver has gone on to another socket, and so to another session, perhaps on another server. */
    public boolean isReplacedIn(KnownDriver kind, Connection driver) {
        DriverSocket present = socket.isClosed() ? of(kind, driver) : null;
        return present != null && !present.socket.equals(socket);
    }

    /** Whether {@link #abort} is known to end each call. The close of a class from a socket factory is untested. */
    public boolean endsCalls() {
        return !reconnects && Socket.class.getModule().equals(socket.getClass().getModule());
    }

    /** Arms the socket for one call, after which {@link #endCall} must follow. */
    public synchronized void arm() {
        armedCalls++;
        if (!isArmed) {
            isArmed = true;
            setResets(true);
        }
    }

    /** The socket stays armed until {@link #disarm}, which saves two system calls if the next call needs that too. */
    public synchronized void endCall() {
        armedCalls--;
    }

    /** Does nothing during an armed call. A socket that was closed meanwhile stays armed, for {@link #wasReset}. */
    public synchronized void disarm() {
        if (isArmed && armedCalls == 0 && !socket.isClosed()) {
            isArmed = false;
            setResets(false);
        }
    }

    public synchronized boolean wasReset() {
        return isArmed && socket.isClosed();
    }

    private void setResets(boolean resets) {
        try {
            socket.setSoLinger(resets, 0);
        } catch (IOException | RuntimeException _) {
            // The socket is closed, or is not one of TCP.
        }
    }

    /**
     * Closes the socket. A TLS socket waits for its writer unless it is armed, so it is reset if the close takes long. The reset comes second,
     * because it is lost in a network cut, whereas an ordinary close is sent again.
     */
    public void abort(Executor threads) {
        CompletableFuture.delayedExecutor(CLOSE_MILLIS, TimeUnit.MILLISECONDS, threads)
                .execute(() -> {
                    if (!socket.isClosed()) {
                        arm();
                        close();
                    }
                });
        close();
    }

    private void close() {
        try (socket) {
            socket.setSoTimeout(0); // with a timeout, TLS 1.3 would wait that long for the server's answer
        } catch (IOException _) {
            // It counts as closed all the same.
        }
    }
}
