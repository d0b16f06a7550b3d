package dev.highlander.cli.agent;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Takes the output of one start of a command: passes its lines to the log, and its bytes to the keeper. A command that floods the log is
 * slowed down.
 */
final class JobOutput extends OutputStream {

    private static final int MAX_LINE_LENGTH = 8 * 1024;
    /** About 8 MB a second. */
    private static final long NANOS_PER_BYTE = 125;

    private static final long SECOND = 1_000_000_000L;
    private static final long REPORT_EVERY = 60 * SECOND;

    private final String key;
    private final OutputLog log;
    private final Consumer<String> news;
    private final OutputStream kept;
    private final LongSupplier clock;

    // Used by the thread that reads the command's output.
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    private long bytesUntil;
    private long dropped;
    private long reportAt;

    JobOutput(String key, OutputLog log, Consumer<String> news, OutputStream kept, LongSupplier clock) {
        this.key = key;
        this.log = log;
        this.news = news;
        this.kept = kept;
        this.clock = clock;
        long now = clock.getAsLong();

        bytesUntil = now;
        reportAt = now;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        long now = clock.getAsLong();
        kept.write(bytes, from, length);
        int start = from;
        long cost = length;
        for (int at = from; at < from + length; at++) {
            boolean isLong = line.size() + at - start >= MAX_LINE_LENGTH && (bytes[at] & 0xC0) != 0x80;
            if (bytes[at] == '\n' || isLong || line.size() + at - start >= 2 * MAX_LINE_LENGTH) {
                line.write(bytes, start, at - start);
                endLine();
                cost += OutputLog.OVERHEAD;
                start = bytes[at] == '\n' ? at + 1 : at;
            }
        }
        line.write(bytes, start, from + length - start);
        if (now - reportAt >= 0) {
            report(now);
        }
        bytesUntil = Math.max(bytesUntil - now, 0) + now + cost * NANOS_PER_BYTE;
        LockSupport.parkNanos(bytesUntil - now - SECOND);
    }

    private void endLine() {
        if (!log.offer(key, line.toString(StandardCharsets.UTF_8).stripTrailing())) {
            dropped++;
        }
        line.reset();
    }

    private void report(long now) {
        if (dropped > 0) {
            log.countDropped(dropped);
            news.accept(
                    dropped
                            + " lines of output are left out of the log, since they came faster than the log is read. Let the job write to a file.");
            dropped = 0;
            reportAt = now + REPORT_EVERY;
        }
    }

    @Override
    public void close() {
        long now = clock.getAsLong();
        if (line.size() > 0) {
            endLine();
        }
        report(now);
    }
}
