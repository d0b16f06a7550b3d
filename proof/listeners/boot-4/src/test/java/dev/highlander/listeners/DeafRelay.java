package dev.highlander.listeners;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * A relay that can stop passing on what one client sends, as in a network cut, and that tells how this client closes its socket. The server
 * hears nothing of that close. Other clients are relayed as usual.
 */
final class DeafRelay implements AutoCloseable {
    enum Close {
        ORDINARY,
        RESET
    }

    private final ServerSocket door = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Socket> dropped = new CompletableFuture<>();
    private final CompletableFuture<Close> closed = new CompletableFuture<>();
    private final CompletableFuture<Boolean> endedByServer = new CompletableFuture<>();
    private final String url;
    private volatile boolean drops;

    DeafRelay(String jdbcUrl) throws IOException {
        int port = URI.create(jdbcUrl.substring("jdbc:".length())).getPort();
        url = jdbcUrl.replace(":" + port, ":" + door.getLocalPort());
        fork(() -> {
            while (true) {
                relay(door.accept(), new Socket(InetAddress.getLoopbackAddress(), port));
            }
        });
    }

    private void relay(Socket client, Socket server) throws IOException {
        sockets.addAll(List.of(client, server));
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        fork(() -> {
            Close close = copy(client, server, client);
            return isCut(client) ? closed.complete(close) : end(server);
        });
        fork(() -> {
            copy(server, client, client);
            return isCut(client) ? endedByServer.complete(true) : end(client);
        });
    }

    private static boolean end(Socket socket) throws IOException {
        socket.close();
        return true;
    }

    private boolean isCut(Socket client) {
        return dropped.isDone() && dropped.join().equals(client);
    }

    private Close copy(Socket from, Socket to, Socket client) {
        byte[] bytes = new byte[65_536];
        try {
            InputStream in = from.getInputStream();
            for (int count = in.read(bytes); count > 0; count = in.read(bytes)) {
                if (drops && from.equals(client)) {
                    dropped.complete(client);
                }
                if (!isCut(client)) {
                    to.getOutputStream().write(bytes, 0, count);
                }
            }
            return Close.ORDINARY;
        } catch (IOException e) {
            return Close.RESET;
        }
    }

    private static void fork(Callable<?> work) {
        Thread thread = new Thread(new FutureTask<>(work));
        thread.setDaemon(true);
        thread.start();
    }

    String url() {
        return url;
    }

    void dropNextRequest() {
        drops = true;
    }

    void awaitDroppedRequest() throws Exception {
        dropped.get(2, TimeUnit.MINUTES);
    }

    /**
     * Call this when the client's call has ended, because the kernel closes a socket only once no thread reads it. With TLS, a reset
     * follows an ordinary end, so only a write shows it.
     */
    Close awaitClose() throws Exception {
        Close close = closed.get(2, TimeUnit.MINUTES);
        try {
            dropped.join().getOutputStream().write(0);
            return close;
        } catch (IOException e) {
            return Close.RESET;
        }
    }

    void awaitEndByServer() throws Exception {
        endedByServer.get(2, TimeUnit.MINUTES);
    }

    @Override
    public void close() throws IOException {
        door.close();
        for (Socket each : sockets) {
            each.close();
        }
    }
}
