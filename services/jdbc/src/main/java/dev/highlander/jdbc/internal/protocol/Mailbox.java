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
 * <p>Each poll also counts the rows of that table, so it costs nothing while nobody says anything. Otherwise each poll is
 * followed by a look at the texts. Their sender deletes them after {@link #KEPT_NANOS}. If it is gone, others do that later.
 */
final class Mailbox {
    /** Nodes poll at least once a second. */
    static final long KEPT_NANOS = 10_000_000_000L;

    private static final long LEFT_BEHIND_NANOS = 3 * KEPT_NANOS;
    private static final int MOST_WAITING = 1000;
    private static final int BATCH = 50;
    /** How often a request is sent. A broken table must not keep this node busy for ever. */
    private static final int MOST_ATTEMPTS = 3;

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

    private record Id(String sender, long number) {}

    /** {@code newId} gives an id that no other node has. */
    Mailbox(Supplier<String> newId) {
        this.newId = newId;
    }

    /** The oldest text is lost if the database is away for long. */
    void send(String text) {
        waiting.add(text);
        if (waiting.size() > MOST_WAITING) {
            waiting.remove();
        }
    }

    /** A poll has found so many texts in the table. Those of the first poll are not for this node. */
    void polled(long count) {
        skips |= !isPolled && count > 0;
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
            return null; // it is not known yet whether there is a table for them
        }
        if (unconfirmed == null && !waiting.isEmpty()) {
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
            unread = false;
            return new Request.Hear();
        }
        return seen.entrySet().stream()
                .filter(each ->
                        now - each.getValue() >= (each.getKey().sender.equals(sender) ? KEPT_NANOS : LEFT_BEHIND_NANOS))
                .map(Map.Entry::getKey)
                .max(Comparator.comparingLong(Id::number)) // with it go the earlier ones of its sender
                .map(id -> new Request.Forget(id.sender, id.number))
                .orElse(null);
    }

    /** The database has confirmed the texts that were sent. */
    void said() {
        unconfirmed = null;
    }

    /** Nobody knows whether the texts that were sent are in the table. */
    void failed() {
        attempts++;
        if (attempts == MOST_ATTEMPTS) {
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

    /** That text and the earlier ones of its sender are deleted. */
    void forgotten(String by, long upTo) {
        seen.keySet().removeIf(id -> id.sender.equals(by) && id.number <= upTo);
    }
}
