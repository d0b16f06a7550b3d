package dev.highlander.redis.internal;

import dev.highlander.internal.thread.Untraced;
import dev.highlander.redis.internal.RedisUrl.Address;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * One connection, which is never opened again: {@code WAIT} on a new one would prove nothing. Jedis connects again by itself before a
 * command, so it only ever gets the same socket.
 *
 * <p>Calls have no time limit. Another thread ends them by {@link #close}, which never blocks.
 */
final class Link implements AutoCloseable {
    final Address address;
    final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** The position among the addresses of the host's name: the one to try first, and later the one that has answered. */
    int position;

    private volatile Socket plain = new Socket();
    private Socket socket = plain;
    private final Connection jedis = new Connection(() -> socket);

    Link(Address address, int position) {
        this.position = position;
        this.address = address;
    }

    void connect(Optional<SSLContext> tls, List<String> login, long nanosLeft) {
        try {
            reach(InetAddress.getAllByName(address.host()), nanosLeft);
            if (tls.isPresent()) {
                SSLSocket secure = (SSLSocket)
                        tls.get().getSocketFactory().createSocket(plain, address.host(), address.port(), true);
                SSLParameters parameters = secure.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                secure.setSSLParameters(parameters);
                secure.startHandshake();
                socket = secure;
            }
        } catch (IOException e) {
            throw new JedisConnectionException(e);
        }
        if (!login.isEmpty()) {
            try {
                call(Command.AUTH, login);
            } catch (JedisDataException e) {
                // A server that does not know the command quotes its arguments.
                throw String.valueOf(e.getMessage()).startsWith("ERR unknown")
                        ? new JedisDataException("WRONGPASS")
                        : e;
            }
        }
    }

    /** Tries each address of the host's name. One that stays silent gets only its share of the time. */
    void reach(InetAddress[] all, long nanosLeft) throws IOException {
        int shareMillis = (int) Math.max(1, nanosLeft / 1_000_000 / all.length);
        for (int left = all.length; ; left--) {
            plain = new ReadOnSocket();
            if (closed.isDone()) {
                plain.close();
            }
            try {
                plain.setTcpNoDelay(true);
                plain.setKeepAlive(true);
                plain.connect(
                        new InetSocketAddress(all[Math.floorMod(position, all.length)], address.port()),
                        left == 1 ? 0 : shareMillis);
                socket = plain;
                return;
            } catch (IOException e) {
                plain.close();
                position++;
                if (left == 1) {
                    throw e;
                }
            }
        }
    }

    /** A server that refuses a client says why, and hangs up. "Broken pipe" would hide that reason, so this socket goes on to read it. */
    private static final class ReadOnSocket extends Socket {
        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int from, int length) {
                    try {
                        out.write(bytes, from, length);
                    } catch (IOException _) {
                        // A read follows each write, and reports the reason or the end of the connection.
                    }
                }
            };
        }
    }

    /** Returns a {@code Long}, a {@code byte[]} or a {@code List}. A reply without a value is an empty list. */
    Object call(Command command, List<String> arguments) {
        return call(command, arguments.stream().map(Link::bytes).toArray(byte[][]::new));
    }

    Object call(Command command, byte[]... arguments) {
        Untraced.of(() -> jedis.sendCommand(command, arguments)).run();
        Object reply = jedis.getOne();
        return reply == null ? List.of() : reply;
    }

    /** Waits for the next message of a subscription. */
    String awaitMessage() {
        return texts(jedis.getUnflushedObject()).get(2);
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(Object reply) {
        return new String((byte[]) reply, StandardCharsets.UTF_8);
    }

    static List<String> texts(Object reply) {
        return ((List<?>) reply).stream().map(Link::text).toList();
    }

    /** Closes the plain socket, because closing TLS would write to it. */
    @Override
    public void close() {
        closed.complete(null);
        try {
            plain.close();
        } catch (IOException _) {
            // It is closed all the same.
        }
    }
}
