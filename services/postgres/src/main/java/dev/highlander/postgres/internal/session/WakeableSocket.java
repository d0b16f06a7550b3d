package dev.highlander.postgres.internal.session;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A socket whose reader can be woken. The read then ends as if its timeout had passed.
 *
 * <p>One thread reads and writes. Any thread may call {@link #wake} and {@link #close}. Unlike with a plain socket, the
 * timeout also holds for writing, so a peer that reads nothing can't block the writer for ever.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // the options have a lock of their own
public final class WakeableSocket extends Socket implements Connector.Waker {
    /**
     * The timeout that the driver sets when it polls for notifications, which it does after each statement. With this
     * timeout, the socket does not wait at all. A millisecond for each poll would be most of the time of a takeover.
     */
    private static final int GLANCE_MILLIS = 1;

    private final SocketChannel channel;
    private final Socket options;
    private final Selector selector;
    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile boolean mayBeWoken;
    private volatile int timeoutMillis;
    /** The timeout of a statement's reply. */
    private volatile int replyMillis;

    public WakeableSocket() throws IOException {
        channel = SocketChannel.open();
        options = channel.socket();
        try {
            selector = Selector.open();
        } catch (Throwable t) {
            channel.close();
            throw t;
        }
    }

    /** Ends the present wait, or else the next one, of a reader that {@linkplain #mayBeWoken may be woken}. */
    @Override
    public void wake() {
        woken.set(true);
        try {
            selector.wakeup();
        } catch (ClosedSelectorException _) {
            // The socket is closed, so no reader is waiting.
        }
    }

    /**
     * Sets whether a read may be woken. A read in the middle of a statement must not be. While reads may be woken, a
     * timeout only ends the wait. At any other time it closes the socket.
     */
    @Override
    public void mayBeWoken(boolean may) {
        if (may) {
            replyMillis = timeoutMillis;
        }
        mayBeWoken = may;
    }

    /**
     * Whether the reader is waiting for a message to begin. Once a message has begun, the driver sets no timeout for the
     * rest.
     */
    private boolean isBetweenMessages() {
        return mayBeWoken && timeoutMillis != 0;
    }

    private int limitMillis() {
        return timeoutMillis == 0 ? replyMillis : timeoutMillis;
    }

    @Override
    public void connect(SocketAddress endpoint, int timeout) throws IOException {
        options.connect(endpoint, timeout);
        channel.configureBlocking(false);
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] bytes, int from, int count) throws IOException {
                return count == 0 ? 0 : receive(ByteBuffer.wrap(bytes, from, count));
            }

            @Override
            public void close() throws IOException {
                WakeableSocket.this.close();
            }
        };
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                write(new byte[] {(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int count) throws IOException {
                send(ByteBuffer.wrap(bytes, from, count));
            }

            @Override
            public void close() throws IOException {
                WakeableSocket.this.close();
            }
        };
    }

    private int receive(ByteBuffer into) throws IOException {
        long end = end();
        try {
            while (true) {
                int count = channel.read(into);
                if (count != 0) {
                    return count;
                }
                if (isBetweenMessages() && woken.getAndSet(false)) {
                    throw new SocketTimeoutException("woken");
                }
                if (timeoutMillis == GLANCE_MILLIS) {
                    throw new SocketTimeoutException("nothing there");
                }
                await(SelectionKey.OP_READ, end);
            }
        } catch (ClosedChannelException | ClosedSelectorException e) {
            throw closed(e);
        }
    }

    private void send(ByteBuffer from) throws IOException {
        long end = end();
        try {
            while (from.hasRemaining()) {
                if (channel.write(from) == 0) {
                    await(SelectionKey.OP_WRITE, end);
                }
            }
        } catch (ClosedChannelException | ClosedSelectorException e) {
            throw closed(e);
        }
    }

    private long end() {
        int millis = limitMillis();
        return millis == 0 ? Long.MAX_VALUE : System.nanoTime() + millis * 1_000_000L;
    }

    private void await(int what, long end) throws IOException {
        long millis = 0;
        if (end != Long.MAX_VALUE) {
            long nanos = end - System.nanoTime();
            if (nanos <= 0) {
                if (!isBetweenMessages()) {
                    close(); // the driver may go on, and would take the rest of this message for a new one
                }
                throw new SocketTimeoutException("no answer within " + limitMillis() + " ms");
            }
            millis = 1 + nanos / 1_000_000;
        }
        register(what);
        boolean interrupted = Thread.interrupted(); // otherwise select would not wait
        try {
            selector.select(_ -> {}, millis);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Never runs during {@link #close}. If a selector is closed during a registration, the JDK throws an unchecked exception
     * in one of the two threads.
     */
    private synchronized void register(int what) throws ClosedChannelException {
        channel.register(selector, what);
    }

    private static SocketException closed(Exception cause) {
        SocketException e = new SocketException("Socket closed");
        e.initCause(cause);
        return e;
    }

    /** Closes the selector first, because a registered channel is not closed before its selector is. */
    @Override
    public synchronized void close() throws IOException {
        try (channel) {
            selector.close();
        }
    }

    @Override
    public boolean isClosed() {
        return !channel.isOpen();
    }

    @Override
    public boolean isConnected() {
        return options.isConnected();
    }

    @Override
    public boolean isBound() {
        return options.isBound();
    }

    @Override
    public boolean isInputShutdown() {
        return options.isInputShutdown();
    }

    @Override
    public boolean isOutputShutdown() {
        return options.isOutputShutdown();
    }

    @Override
    public void shutdownInput() throws IOException {
        channel.shutdownInput();
    }

    @Override
    public void shutdownOutput() throws IOException {
        channel.shutdownOutput();
    }

    @Override
    public void bind(SocketAddress local) throws IOException {
        options.bind(local);
    }

    @Override
    public InetAddress getInetAddress() {
        return options.getInetAddress();
    }

    @Override
    public InetAddress getLocalAddress() {
        return options.getLocalAddress();
    }

    @Override
    public int getPort() {
        return options.getPort();
    }

    @Override
    public int getLocalPort() {
        return options.getLocalPort();
    }

    @Override
    public void setSoTimeout(int millis) {
        timeoutMillis = millis;
    }

    @Override
    public int getSoTimeout() {
        return timeoutMillis;
    }

    @Override
    public void setTcpNoDelay(boolean on) throws SocketException {
        options.setTcpNoDelay(on);
    }

    @Override
    public boolean getTcpNoDelay() throws SocketException {
        return options.getTcpNoDelay();
    }

    @Override
    public void setKeepAlive(boolean on) throws SocketException {
        options.setKeepAlive(on);
    }

    @Override
    public boolean getKeepAlive() throws SocketException {
        return options.getKeepAlive();
    }

    @Override
    public void setSoLinger(boolean on, int seconds) throws SocketException {
        options.setSoLinger(on, seconds);
    }

    @Override
    public int getSoLinger() throws SocketException {
        return options.getSoLinger();
    }

    @Override
    public void setSendBufferSize(int size) throws SocketException {
        options.setSendBufferSize(size);
    }

    @Override
    public int getSendBufferSize() throws SocketException {
        return options.getSendBufferSize();
    }

    @Override
    public void setReceiveBufferSize(int size) throws SocketException {
        options.setReceiveBufferSize(size);
    }

    @Override
    public int getReceiveBufferSize() throws SocketException {
        return options.getReceiveBufferSize();
    }
}
