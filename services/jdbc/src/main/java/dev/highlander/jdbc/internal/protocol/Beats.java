package dev.highlander.jdbc.internal.protocol;

import dev.highlander.jdbc.internal.protocol.Reply.NodeRow;
import dev.highlander.spi.Moment;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Watches the beats of other lives by this node's own monotonic clock (rule 6). */
public final class Beats {
    private final TableRules rules;
    private final Map<String, Seen> seen = new LinkedHashMap<>();

    /** The lives whose rows have vanished, with the times until which their children may run (rule 16). */
    private final Map<String, Long> vanished = new HashMap<>();

    /** A life {@code isSilent} until its beat first changes, and again when its fence comes near. */
    private record Seen(NodeRow row, long since, boolean isSilent) {}

    public Beats(TableRules rules) {
        this.rules = rules;
    }

    /** Records the rows of all other lives. Returns whether keys may have come free since the last call. */
    public boolean read(List<NodeRow> rows, Moment sent, Moment received) {
        boolean freed = false;
        for (NodeRow row : rows) {
            Seen before = seen.get(row.life());
            if (before == null || !rules.standsStill(before.row.beat(), row.beat())) {
                seen.put(row.life(), new Seen(row, rules.watchedFrom(sent, received), before == null));
            } else if (rules.isSilent(sent.at() - before.since, row.lease())) {
                seen.put(row.life(), new Seen(before.row, before.since, true));
            }
            freed |= before != null && before.row.freed() != row.freed();
        }
        Set<String> present = rows.stream().map(NodeRow::life).collect(Collectors.toSet());
        vanished.keySet().removeAll(present);
        vanished.values().removeIf(until -> until <= received.at());
        seen.keySet().stream().filter(life -> !present.contains(life)).forEach(life -> missing(life, received.at()));
        return seen.keySet().retainAll(present) || freed;
    }

    /** Records that a life has no row. Returns the time until which its children may run, as far as this node has watched it. */
    long missing(String life, long now) {
        Seen last = seen.get(life);
        if (last != null) {
            vanished.putIfAbsent(life, rules.deadAfterDeletion(deadAt(last), last.isSilent, last.row.lease(), now));
        }
        return vanished.getOrDefault(life, now);
    }

    boolean areThereOthers() {
        return !seen.isEmpty();
    }

    /** Returns a life whose beat has not changed for too long, or null. */
    @Nullable
    NodeRow dead(long now) {
        return seen.values().stream()
                .filter(each -> now >= deadAt(each))
                .map(Seen::row)
                .findFirst()
                .orElse(null);
    }

    /** Whether a life has a row, and its beat has changed recently enough. */
    public boolean isAlive(String life, long now) {
        Seen each = seen.get(life);
        return each != null && now < deadAt(each);
    }

    /** Whether a row that was just read has had its beat for too long. */
    boolean isDead(NodeRow row, long now) {
        Seen each = seen.get(row.life());
        return each != null && each.row.beat() == row.beat() && now >= deadAt(each);
    }

    /** Lets {@link #dead} find other lives first, since this life's row could not be deleted. */
    void putLast(String life) {
        Seen each = seen.remove(life);
        if (each != null) {
            seen.put(life, each);
        }
    }

    void forget(String life) {
        vanished.remove(life);
        seen.remove(life);
    }

    /** Returns the next time at which a life will count as {@linkplain #dead dead}, if no further heartbeat arrives. */
    long nextDeadAt(long now) {
        return seen.values().stream()
                .mapToLong(this::deadAt)
                .filter(at -> at > now)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private long deadAt(Seen each) {
        return each.since + rules.deadAfter(each.row.lease());
    }
}
