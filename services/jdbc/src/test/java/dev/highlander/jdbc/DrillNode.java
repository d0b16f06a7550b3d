package dev.highlander.jdbc;

import dev.highlander.Highlander;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** One process of a drill. Its child notes a thousand times a second that it runs. */
final class DrillNode {
    private DrillNode() {}

    /** The URL, the lease in milliseconds, the node's name, and the file to write to. */
    public static void main(String[] args) throws Exception {
        FileChannel log = FileChannel.open(Path.of(args[3]), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        JdbcLocks locks = JdbcLocks.builder()
                .url(args[0])
                .lease(Lease.of(Duration.ofMillis(Long.parseLong(args[1]))))
                .node(Node.named(args[2]))
                .connect();
        Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
        highlander
                .start(highlander.task("drill", term -> work(term, log)))
                .closed()
                .toCompletableFuture()
                .join();
    }

    /** All processes of a machine share the clock of {@link System#nanoTime} on Linux. */
    private static void work(Term term, FileChannel log) throws IOException, InterruptedException {
        while (true) {
            long now = System.nanoTime();
            term.ensureHeld();
            String line = now + " " + term.token() + "\n";
            if (log.write(ByteBuffer.wrap(line.getBytes(StandardCharsets.US_ASCII))) < line.length()) {
                throw new IOException("The disk is full.");
            }
            Thread.sleep(1);
        }
    }
}
