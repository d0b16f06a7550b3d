package dev.highlander.cli.alerts;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A path to a port of this machine. It can delay the replies, and closing it cuts all connections. */
final class Wire implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile Duration delay = Duration.ZERO;

    Wire(int target) throws IOException {
        fork(() -> {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                sockets.addAll(List.of(client, server));
                fork(() -> pump(client, server, false));
                fork(() -> pump(server, client, true));
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    void delayReplies(Duration by) {
        delay = by;
    }

    private void pump(Socket from, Socket to, boolean replies) throws IOException, InterruptedException {
        try (from;
                to) {
            byte[] bytes = new byte[65536];
            for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
                Thread.sleep(replies ? delay.toMillis() : 0);
                to.getOutputStream().write(bytes, 0, count);
            }
        }
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private static void fork(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException | InterruptedException e) {
                // The connection has ended.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
