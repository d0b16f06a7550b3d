package dev.highlander.cli.agent;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.annotation.concurrent.GuardedBy;

/** Passes on the output of one run, and copies its end for the notices. */
final class RunOutput extends OutputStream {
    /** Background work may keep the output open for ever. */
    static final long TIMEOUT_SECONDS = 5;

    private final OutputStream next;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    @GuardedBy("this")
    private Copy copy = Copy.EMPTY;

    /** The last bytes of an output, and the number of those before them. */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares or changes it
    record Copy(byte[] bytes, long leftOut) {
        static final Copy EMPTY = new Copy(new byte[0], 0);
    }

    RunOutput(OutputStream next) {
        this.next = next;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        keep(bytes, from, length);
        next.write(bytes, from, length);
    }

    private synchronized void keep(byte[] bytes, int from, int length) {
        if (!closed.isDone()) {
            int size = copy.bytes.length;
            int added = Math.min(length, OutputKeeper.KEPT_BYTES);
            int kept = Math.min(size, OutputKeeper.KEPT_BYTES - added);
            byte[] end = Arrays.copyOfRange(copy.bytes, size - kept, size + added);
            System.arraycopy(bytes, from + length - added, end, kept, added);
            copy = new Copy(end, copy.leftOut + size + length - end.length);
        }
    }

    @Override
    public void close() throws IOException {
        closed.complete(null);
        next.close();
    }

    /** Call this once, when the run has ended. */
    CompletableFuture<Copy> finish() {
        return closed.completeOnTimeout(null, TIMEOUT_SECONDS, TimeUnit.SECONDS).thenApply(_ -> take());
    }

    private synchronized Copy take() {
        Copy taken = copy;
        copy = Copy.EMPTY;
        return taken;
    }
}
