package dev.highlander.internal.singleton.report;

import dev.highlander.internal.database.SilentTransaction;
import dev.highlander.lock.Key;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Decides when a node asks for silent transactions, and which of them an earlier holder may have left. Postgres does not show to which key a
 * transaction belongs, so it counts for each key that was taken over during its silence.
 *
 * <p>So each of those keys reports the problem, and the status names one blocking session at a time. The search assumes that the
 * application uses the login of the locks. It can raise a false alarm: the first start counts as a takeover, the session that waits need
 * not be a singleton's, and a live client's long {@code COPY FROM} looks silent too.
 */
final class TransactionSearch {
    static final Duration DELAY = Duration.ofSeconds(30);
    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Shorter than the delay, so that keys which were taken over within one interval share their query. */
    static final Duration MIN_SILENCE = DELAY.minus(INTERVAL);

    /**
     * The meaning of one answer.
     *
     * @param unlogged the transactions that were found for the first time
     * @param blockers a transaction for each key whose work may be waiting
     */
    record Findings(List<SilentTransaction> unlogged, Map<Key, SilentTransaction> blockers) {}

    /** The time of each key's latest takeover, until no transaction from before it is left. */
    private final Map<Key, Long> takeovers = new HashMap<>();

    private final Set<String> logged = new HashSet<>();

    void tookOver(Key key, long at) {
        takeovers.put(key, at);
    }

    /** Empty if there is nothing left to ask about. */
    OptionalLong nextQueryAt(long now) {
        return takeovers.values().stream()
                .mapToLong(at -> Math.max(at + DELAY.toNanos(), now + INTERVAL.toNanos()))
                .min();
    }

    /** The server has measured the silences after {@code askedAt}, so a slow answer can't hide an old transaction. */
    Findings answered(List<SilentTransaction> silent, long askedAt) {
        Set<SilentTransaction> leftOver = new HashSet<>();
        Map<Key, SilentTransaction> blockers = new HashMap<>();
        for (Map.Entry<Key, Long> takeover : Map.copyOf(takeovers).entrySet()) {
            long age = askedAt - takeover.getValue();
            if (age < MIN_SILENCE.toNanos()) {
                continue;
            }
            List<SilentTransaction> older = silent.stream()
                    .filter(each -> each.silence().toNanos() >= age)
                    .toList();
            if (older.isEmpty()) {
                takeovers.remove(takeover.getKey());
            }
            leftOver.addAll(older);
            older.stream()
                    .filter(SilentTransaction::blocksOwnRole)
                    .findFirst()
                    .ifPresent(first -> blockers.put(takeover.getKey(), first));
        }
        List<SilentTransaction> unlogged = silent.stream()
                .filter(each -> leftOver.contains(each) && !logged.contains(idOf(each)))
                .toList();
        logged.retainAll(silent.stream().map(TransactionSearch::idOf).toList());
        unlogged.forEach(each -> logged.add(idOf(each)));
        return new Findings(unlogged, blockers);
    }

    private static String idOf(SilentTransaction transaction) {
        return transaction.pid() + " " + transaction.began();
    }
}
