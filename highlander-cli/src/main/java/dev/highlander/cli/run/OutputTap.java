package dev.highlander.cli.run;

import dev.highlander.time.Time;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.Charset;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Copies a command's output byte for byte, and looks for a text in a line on the way. */
final class OutputTap {
    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");
    private static final long POLL_NANOS = 2_000_000L;
    /** About two seconds. A dead command's pipe is emptied in far less, even on a busy machine. */
    private static final int POLLS_WHILE_READING = 1000;

    private final InputStream from;
    private final OutputStream to;
    private final LineSearch search;
    private final CompletableFuture<Void> seen = new CompletableFuture<>();
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private volatile boolean reading;

    OutputTap(InputStream from, OutputStream to, String text) {
        this.from = from;
        this.to = to;
        this.search = new LineSearch(text.getBytes(Charset.defaultCharset()));
        if (text.isEmpty()) {
            seen.complete(null);
        }
    }

    void start(String name) {
        Time.system().fork(name + "-output", this::copy);
    }

    private void copy() {
        byte[] buffer = new byte[8192];
        try (from;
                to) { // close when the reader has gone, so that the command sees a broken pipe
            for (int length = read(buffer); length >= 0; length = read(buffer)) {
                // Search before writing, so that a slow reader does not delay readiness.
                if (!seen.isDone() && search.isIn(buffer, length)) {
                    seen.complete(null);
                }
                to.write(buffer, 0, length);
                to.flush();
            }
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "The output of the command can no longer be forwarded.", e);
        } finally {
            over.complete(null);
        }
    }

    private int read(byte[] buffer) throws IOException {
        reading = true;
        int length = from.read(buffer);
        reading = false;
        return length;
    }

    /** Completes when a line with the text appears, if one ever does. */
    CompletionStage<Void> seen() {
        return seen;
    }

    /**
     * Waits until the command's output is copied, at most for {@code timeoutNanos}. It does not wait for the end of the
     * stream, because an unknown process may hold it open for ever.
     */
    void drain(long timeoutNanos) {
        long end = System.nanoTime() + timeoutNanos;
        // The stream can't be asked whether it is empty: available() waits for the thread that reads.
        int idle = 0;
        while (!over.isDone() && idle < POLLS_WHILE_READING && System.nanoTime() - end < 0) {
            idle += reading ? 1 : 0;
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** A timeout for {@link #drain(long)} that in effect never expires. */
    static long forEver() {
        return TimeUnit.DAYS.toNanos(365);
    }
}
