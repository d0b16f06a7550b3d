package dev.highlander.postgres;

import java.io.Closeable;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A way to a server on this machine that can fall silent: nothing passes any more, and nothing is closed. */
public final class SilentProxy implements Closeable {
    private static final String SYNC = "S\0\0\0\4";

    private final int server;
    private final ServerSocket door = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Closeable> open = new CopyOnWriteArrayList<>();
    private final List<Socket> clients = new CopyOnWriteArrayList<>();
    private final CountDownLatch halved = new CountDownLatch(1);
    private final CountDownLatch rest = new CountDownLatch(1);
    private volatile boolean silent;
    private volatile int generation;
    private volatile String halve;
    private volatile String last;

    public SilentProxy(int server) throws IOException {
        this.server = server;
        start("accept", this::accept);
    }

    public int port() {
        return door.getLocalPort();
    }

    public void fallSilent() {
        silent = true;
    }

    /** Falls silent after the request with that text. If a Sync ends the request, the Sync is lost too. */
    void fallSilentAfter(String text) {
        last = text;
    }

    boolean isSilent() {
        return silent;
    }

    /** Lets all connections pass again. What they have sent meanwhile is lost. */
    void heal() {
        silent = false;
    }

    /** Lets new connections pass, as after a failover. The earlier ones stay silent. */
    synchronized void admitNew() {
        generation++;
        silent = false;
    }

    /** Closes the connections of the present clients. The server does not notice. */
    void dropClients() throws IOException {
        for (Socket each : clients) {
            each.close();
        }
    }

    /** Once, of what the server says with that text in it only a part comes, and nothing after it on that connection. */
    public void halve(String text) {
        halve = text;
    }

    public boolean awaitHalf() throws InterruptedException {
        return halved.await(120, TimeUnit.SECONDS);
    }

    /** The other half comes after all. */
    public void sendRest() {
        rest.countDown();
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void start(String name, Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        // Closed at the end of the test.
                    }
                },
                "silent-proxy-" + name);
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() throws IOException {
        while (true) {
            Socket near = door.accept();
            open.add(near);
            clients.add(near);
            if (silent) {
                continue;
            }
            Socket far = new Socket(InetAddress.getLoopbackAddress(), server);
            open.add(far);
            start("out", () -> pass(near.getInputStream(), far.getOutputStream()));
            start("in", () -> pass(far.getInputStream(), new Halving(near.getOutputStream())));
        }
    }

    private void pass(InputStream from, OutputStream to) throws IOException {
        int own = generation;
        byte[] some = new byte[8192];
        for (int count = from.read(some); count >= 0; count = from.read(some)) {
            if (!silent && own == generation) {
                String text = last;
                String sent = new String(some, 0, count, StandardCharsets.ISO_8859_1);
                boolean isLast = text != null && sent.contains(text);
                if (isLast) {
                    fallSilent();
                }
                to.write(some, 0, isLast && sent.endsWith(SYNC) ? count - SYNC.length() : count);
            }
        }
    }

    /** To the client. */
    private final class Halving extends FilterOutputStream {
        Halving(OutputStream to) {
            super(to);
        }

        @Override
        public void write(byte[] bytes, int from, int count) throws IOException {
            String text = halve;
            int at = text == null ? -1 : new String(bytes, from, count, StandardCharsets.ISO_8859_1).indexOf(text);
            if (at < 0) {
                out.write(bytes, from, count);
                return;
            }
            halve = null;
            out.write(bytes, from, at);
            halved.countDown();
            try {
                rest.await();
            } catch (InterruptedException e) {
                throw new InterruptedIOException();
            }
            out.write(bytes, from + at, count - at);
        }
    }

    @Override
    public void close() throws IOException {
        rest.countDown();
        door.close();
        for (Closeable each : open) {
            each.close();
        }
    }
}
