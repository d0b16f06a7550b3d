package dev.highlander.jdbc.internal.connection;

import java.io.IOException;
import java.lang.reflect.Field;
import java.net.Socket;
import java.sql.Connection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The socket of a driver's connection. No driver has a public way to it, so this class reads their private fields.
 *
 * <p>After an ordinary close, the kernel goes on sending for about two minutes, so an aborted commit can still arrive when a network cut
 * heals. While this socket is <em>armed</em>, a close resets it instead, and the kernel drops what it has not delivered.
 */
public final class DriverSocket {
    private final Socket socket;

    /** Several threads may share a connection. */
    private int armedCalls;

    private DriverSocket(Socket socket) {
        this.socket = socket;
    }

    /** Null if this version of the driver keeps its socket elsewhere, or if its module hides it. */
    public static @Nullable DriverSocket of(KnownDriver kind, Connection driver) {
        List<String> path = switch (kind) {
            case POSTGRES -> List.of("queryExecutor", "pgStream", "connection");
            case MYSQL -> List.of("session", "protocol", "socketConnection", "mysqlSocket");
            case MARIADB -> List.of("client", "socket");
            case H2 -> List.of();
        };
        Object found = driver;
        for (String name : path) {
            found = found == null ? null : read(found, name);
        }
        return found instanceof Socket socket ? new DriverSocket(socket) : null;
    }

    private static @Nullable Object read(Object owner, String name) {
        for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
            try {
                Field field = type.getDeclaredField(name);
                return field.trySetAccessible() ? field.get(owner) : null;
            } catch (ReflectiveOperationException | LinkageError e) {
                // A superclass may have it.
            }
        }
        return null;
    }

    public int localPort() {
        return socket.getLocalPort();
    }

    public synchronized void arm() {
        if (armedCalls++ == 0) {
            setResets(true);
        }
    }

    /** A socket that was closed meanwhile stays armed, for {@link #wasReset}. */
    public synchronized void disarm() {
        if (!socket.isClosed() && --armedCalls == 0) {
            setResets(false);
        }
    }

    public synchronized boolean wasReset() {
        return armedCalls > 0 && socket.isClosed();
    }

    private void setResets(boolean resets) {
        try {
            socket.setSoLinger(resets, 0);
        } catch (IOException | RuntimeException e) {
            // The socket is closed, or is not one of TCP.
        }
    }

    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // It counts as closed all the same.
        }
    }
}
