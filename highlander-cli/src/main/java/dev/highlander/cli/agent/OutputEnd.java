package dev.highlander.cli.agent;

import dev.highlander.internal.job.record.LastOutput;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import javax.annotation.concurrent.GuardedBy;

/** The end of the output of one start, in memory. */
final class OutputEnd extends OutputStream {
    /** The start of a command. {@code isHeld} tells whether its term still has the key. */
    record Start(String node, long token, Instant began, BooleanSupplier isHeld) {}

    final Start start;
    private final IntSupplier limit;
    private final Consumer<OutputEnd> whenChanged;

    @GuardedBy("this")
    private byte[] end = new byte[0];

    @GuardedBy("this")
    private int size;

    @GuardedBy("this")
    private boolean isCut;

    /** {@code limit} is the number of bytes to keep. It may change. */
    OutputEnd(Start start, IntSupplier limit, Consumer<OutputEnd> whenChanged) {
        this.start = start;
        this.limit = limit;
        this.whenChanged = whenChanged;
    }

    @Override
    public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) {
        keep(bytes, from, length, limit.getAsInt());
        whenChanged.accept(this);
    }

    /** The buffer grows with the output, because most jobs write little. */
    private synchronized void keep(byte[] bytes, int from, int length, int max) {
        int added = Math.min(length, max);
        int kept = Math.min(size, max - added);
        boolean fits = kept + added <= end.length && end.length <= max;
        byte[] next = fits ? end : new byte[Math.min(2 * (kept + added), max)];
        System.arraycopy(end, size - kept, next, 0, kept);
        System.arraycopy(bytes, from + length - added, next, kept, added);
        isCut |= kept + added < size + length;
        end = next;
        size = kept + added;
    }

    synchronized LastOutput copy() {
        return new LastOutput(start.node, start.token, start.began, Instant.now(), Arrays.copyOf(end, size), isCut);
    }
}
