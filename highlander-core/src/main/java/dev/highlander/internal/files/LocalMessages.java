package dev.highlander.internal.files;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Messages;
import dev.highlander.spi.MessageBoard;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import javax.annotation.concurrent.GuardedBy;

/**
 * Carries the messages of one {@link LocalLocks} through a {@link MessageFolder}. Reads and writes files on the thread
 * of the locks.
 */
public final class LocalMessages {
    /**
     * The pause between polls for messages. The shorter pause applies for a while after a message was sent or received.
     */
    private static final long QUIET_POLL_NANOS = 250_000_000L;

    private static final long POLL_NANOS = 50_000_000L;
    private static final long CHAT_NANOS = 30_000_000_000L;

    /** The node and the asker each poll four times a second. The rest is a margin. */
    private static final Duration ANSWER_TIME = Duration.ofMillis(1500);

    private final MessageFolder folder;
    private final Agenda agenda;
    private final Time time;
    private final Consumer<IOException> trouble;
    private final Runnable whenMissed;
    private final Queue<String> waiting = new ConcurrentLinkedQueue<>();
    private final MessageBoard board = new MessageBoard(this::sendSoon, this::readSoon, ANSWER_TIME);

    @GuardedBy("this")
    private boolean reads;

    @GuardedBy("this")
    private boolean closed;

    @GuardedBy("this")
    private long chatUntil;

    @GuardedBy("this")
    private long lookedAt;

    /**
     * {@code trouble} gets each I/O error that may have lost messages. {@code whenMissed} runs after a freeze, during
     * which other nodes may have deleted messages that this node has not read.
     */
    public LocalMessages(
            MessageFolder folder, Agenda agenda, Time time, Consumer<IOException> trouble, Runnable whenMissed) {
        this.folder = folder;
        this.agenda = agenda;
        this.time = time;
        this.trouble = trouble;
        this.whenMissed = whenMissed;
    }

    public Messages board() {
        return board;
    }

    /** Finds out whether this user is shut out of the folder. */
    public Optional<Problem> problem() {
        return folder.problem();
    }

    private void sendSoon(String text) {
        waiting.add(text);
        agenda.execute(this::send);
    }

    private synchronized void send() {
        for (String text = waiting.poll(); text != null && !closed; text = waiting.poll()) {
            try {
                folder.write(text, time.instant());
                chatUntil = time.nanos() + CHAT_NANOS;
            } catch (IOException e) {
                trouble.accept(e);
            }
        }
    }

    /** Sends the waiting messages. Nothing is written afterwards, because the directory may be deleted next. */
    public synchronized void close() {
        send();
        closed = true;
    }

    private void readSoon() {
        agenda.execute(this::beginToRead);
    }

    private synchronized void beginToRead() {
        if (reads || closed) {
            return;
        }
        reads = true;
        lookedAt = now();
        try {
            folder.skip();
        } catch (IOException e) {
            trouble.accept(e);
        }
        readLater();
    }

    @GuardedBy("this")
    private void readLater() {
        long pause = time.nanos() < chatUntil ? POLL_NANOS : QUIET_POLL_NANOS;
        agenda.at(time.nanos() + pause, () -> read().forEach(board::arrived));
    }

    private synchronized List<String> read() {
        reads = board.isHeard() && !closed;
        if (!reads) {
            return List.of();
        }
        try {
            long now = now();
            List<String> texts = folder.read(time.instant());
            if (now - lookedAt > MessageFolder.KEPT.toNanos()) {
                whenMissed.run();
            }
            lookedAt = now;
            if (!texts.isEmpty()) {
                chatUntil = time.nanos() + CHAT_NANOS;
            }
            return texts;
        } catch (IOException e) {
            trouble.accept(e);
            return List.of();
        } finally {
            readLater();
        }
    }

    /** The present time, including the time in which the computer was suspended. */
    private long now() {
        return time.nanos() + time.leap();
    }
}
