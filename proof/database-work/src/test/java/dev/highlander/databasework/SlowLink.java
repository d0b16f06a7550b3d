package dev.highlander.databasework;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Passes a port of the loopback interface on to another, and delays each request. */
final class SlowLink implements AutoCloseable {
    private final ServerSocket entrance = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    private interface Transfer {
        void run() throws IOException;
    }

    SlowLink(int target, Duration delay) throws IOException {
        fork(() -> {
            while (!entrance.isClosed()) {
                Socket client = entrance.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                fork(() -> copy(client, server, delay));
                fork(() -> copy(server, client, Duration.ZERO));
            }
        });
    }

    int port() {
        return entrance.getLocalPort();
    }

    private static void copy(Socket from, Socket to, Duration delay) throws IOException {
        try (to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[1 << 18];
            int count;
            while ((count = from.getInputStream().read(buffer)) >= 0) {
                LockSupport.parkNanos(delay.toNanos());
                to.getOutputStream().write(buffer, 0, count);
            }
        }
    }

    private static void fork(Transfer transfer) {
        Thread thread = new Thread(
                () -> {
                    try {
                        transfer.run();
                    } catch (IOException closed) {
                        // Each transfer ends by the close of its socket.
                    }
                },
                "slow-link");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        entrance.close();
    }
}
