package dev.highlander.jdbc.internal.protocol;

import dev.highlander.jdbc.internal.protocol.Reply.TextRow;
import dev.highlander.lock.Messages;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries the texts of {@link Messages} in a table of their own. Has no threads, no I/O and no clock.
 *
 * <p>Each poll also counts the rows of that table, and the texts are read only if there are any. A sender deletes its texts after
 * {@link #KEPT_NANOS}. If the sender is gone, other nodes delete them later.
 */
final class Mailbox {
    /** How long a text stays in the table. Nodes poll at least once a second. */
    static final long KEPT_NANOS = 10_000_000_000L;

    private static final long LEFT_BEHIND_NANOS = 3 * KEPT_NANOS;
    private static final int MAX_WAITING = 1000;
    private static final int BATCH = 50;
    /** The most attempts to send a text. A broken table must not keep this node busy for ever. */
    private static final int MAX_ATTEMPTS = 3;

    private final Supplier<String> newId;
    private final Deque<String> waiting = new ArrayDeque<>();
    /** The rows of the table, each with the time when this node first saw it. */
    private Map<Id, Long> seen = new HashMap<>();

    /** Texts that were taken from the queue. They are sent again until the database has confirmed them. */
    private @Nullable Request unconfirmed;

    private int attempts;
    private @Nullable String sender;
    private long lastNumber;
    private boolean isPolled;
    private boolean skips;
    private boolean unread;
    /** Whether the texts must be read before the next take. No poll sets this, because frequent polls would starve the take. */
    private boolean isReadOwed;

    private record Id(String sender, long number) {}

    /** {@code newId} gives an id that no other node has. */
    Mailbox(Supplier<String> newId) {
        this.newId = newId;
    }

    /** Queues a text. The oldest texts are dropped if the database is unreachable for long. */
    void send(String text) {
        waiting.add(text);
        if (waiting.size() > MAX_WAITING) {
            waiting.remove();
        }
    }

    /** Records how many texts a poll has counted. Texts that the first poll finds are older than this node, and are skipped. */
    void polled(long count) {
        skips = (skips || !isPolled) && count > 0;
        isPolled = true;
        unread = count > 0;
        if (count == 0) {
            seen = new HashMap<>();
        }
    }

    /** Returns the next request, or null if there is nothing to do. */
    @Nullable
    Request next(long now) {
        if (!isPolled) {
            return null; // only the first poll shows whether the table of messages exists
        }
        // The old texts are skipped before this node sends its own, or these and their answers would be skipped too.
        if (unconfirmed == null && !waiting.isEmpty() && !skips) {
            sender = sender == null ? newId.get() : sender;
            Map<Long, String> texts = new TreeMap<>();
            while (!waiting.isEmpty() && texts.size() < BATCH) {
                texts.put(++lastNumber, waiting.remove());
            }
            unconfirmed = new Request.Say(sender, texts);
            attempts = 0;
        }
        if (unconfirmed != null) {
            return unconfirmed;
        }
        if (unread) {
            return hear();
        }
        return seen.entrySet().stream()
                .filter(each ->
                        now - each.getValue() >= (each.getKey().sender.equals(sender) ? KEPT_NANOS : LEFT_BEHIND_NANOS))
                .map(Map.Entry::getKey)
                .max(Comparator.comparingLong(Id::number)) // this also deletes the sender's earlier texts
                .map(id -> new Request.Forget(id.sender, id.number))
                .orElse(null);
    }

    /**
     * Makes the next take wait for a read of the texts, if the last poll has counted some that are still unread. It also waits if a key
     * {@code hasUnseenTerm} and the table had texts at the last read, because that term's text may have arrived since.
     */
    void keysWereRead(boolean hasUnseenTerm) {
        isReadOwed |= unread || (hasUnseenTerm && !seen.isEmpty());
    }

    boolean isReadOwed() {
        return isReadOwed;
    }

    /** The caller must send the returned request, because the texts now count as read. */
    Request hear() {
        unread = false;
        isReadOwed = false;
        return new Request.Hear();
    }

    /** Whether a text waits for its first attempt. */
    boolean hasUntried() {
        return isPolled && !skips && unconfirmed == null && !waiting.isEmpty();
    }

    /** Records that the database has confirmed the texts that were sent. */
    void said() {
        unconfirmed = null;
    }

    /** Records a failed attempt. The texts may or may not be in the table. */
    void failed() {
        attempts++;
        if (attempts == MAX_ATTEMPTS) {
            unconfirmed = null;
        }
    }

    /** Returns the texts that are new. */
    List<String> heard(List<TextRow> rows, long now) {
        Map<Id, Long> present = new HashMap<>();
        List<String> texts = new ArrayList<>();
        for (TextRow row : rows) {
            Id id = new Id(row.sender(), row.number());
            Long before = seen.get(id);
            present.put(id, before == null ? now : before);
            if (before == null && !skips) {
                texts.add(row.text());
            }
        }
        skips = false;
        seen = present;
        return texts;
    }

    /** Records that the texts of a sender are deleted, up to the number {@code upTo}. */
    void forgotten(String by, long upTo) {
        seen.keySet().removeIf(id -> id.sender.equals(by) && id.number <= upTo);
    }
}
