package dev.highlander.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * A proxy to a port of this machine that can fall silent, for all clients or only for the members of a {@link SentinelGroup}. What was
 * sent meanwhile arrives when it heals.
 */
public final class RedisWire implements AutoCloseable {
    /** Servers and Sentinels of a group connect from this address, so that a wire can tell them from clients. */
    static final String PEERS = "127.0.0.2";

    private final ServerSocket listener;
    private final int target;
    private volatile CompletableFuture<Void> healed = CompletableFuture.completedFuture(null);
    private volatile boolean sparesClients;
    private volatile Duration roundTrip = Duration.ZERO;

    public RedisWire(int target) {
        this.target = target;
        try {
            listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        fork(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Makes each answer to a client that much later. Servers and Sentinels stay close to each other. */
    public void delay(Duration roundTrip) {
        this.roundTrip = roundTrip;
    }

    public void silence() {
        silence(false);
    }

    synchronized void silence(boolean onlyPeers) {
        sparesClients = onlyPeers;
        if (healed.isDone()) {
            healed = new CompletableFuture<>();
        }
    }

    public synchronized void heal() {
        healed.complete(null);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                fork(() -> connect(client));
            }
        } catch (IOException _) {
            // Each connection ends with its client or its server.
        }
    }

    private void connect(Socket client) {
        boolean isPeer = client.getInetAddress().getHostAddress().equals(PEERS);
        pass(isPeer);
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            fork(() -> pump(client, server, isPeer, false));
            pump(server, client, isPeer, !isPeer);
        } catch (IOException _) {
            // The client sees its connection end.
        }
    }

    private void pump(Socket from, Socket to, boolean isPeer, boolean isDelayed) {
        byte[] buffer = new byte[16 * 1024];
        try (to) {
            int length;
            boolean wasIdle = true;
            while ((length = from.getInputStream().read(buffer)) >= 0) {
                if (isDelayed && wasIdle) { // a long answer is delayed once, and not for each of its pieces
                    LockSupport.parkNanos(roundTrip.toNanos());
                }
                wasIdle = length < buffer.length;
                pass(isPeer);
                to.getOutputStream().write(buffer, 0, length);
            }
            pass(isPeer);
        } catch (IOException _) {
            // Closing passes it on.
        }
    }

    private void pass(boolean isPeer) {
        if (isPeer || !sparesClients) {
            healed.join();
        }
    }

    private static void fork(Runnable work) {
        Thread thread = new Thread(work, "redis-wire");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        heal();
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
