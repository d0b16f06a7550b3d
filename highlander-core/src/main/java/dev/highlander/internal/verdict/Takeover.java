package dev.highlander.internal.verdict;

import dev.highlander.internal.access.LastTerm;
import dev.highlander.lock.Holder;
import dev.highlander.spi.TermHistory.Recorded;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The wait of a key whose holder was lost. No node reports how long it still waits, so the time is a bound that follows from the lease.
 *
 * @param lost the node that had the key
 * @param deadline when the successor starts at the latest; empty if that is unknown
 */
public record Takeover(String lost, Optional<Instant> deadline) {
    /** A standby tries a free key at least this often. */
    private static final Duration POLL = Duration.ofMillis(1500);

    /** Returns empty if the key is not waiting, or if no lost holder is known. {@code reserved} is the extra wait for an open run. */
    static Optional<Takeover> of(KeyFacts facts, KeyState state, Reading reading, Duration reserved) {
        boolean waits =
                state == KeyState.SILENT || state == KeyState.WANTED || (state == KeyState.HELD && !facts.hasTerm());
        if (!waits || facts.isPaused() || facts.end() == LastTerm.End.STOPPED) {
            return Optional.empty();
        }
        Optional<Takeover> earlier = facts.earlier.flatMap(KeyVerdict::takeover);
        Optional<String> lost = state == KeyState.SILENT
                ? facts.holders().stream().findFirst()
                : earlier.map(Takeover::lost)
                        .or(() -> formerHolders(facts, reading)
                                .filter(node -> !answers(node, reading))
                                .findFirst());
        Optional<Instant> bound = reading.lease()
                .filter(_ -> facts.shared.isEmpty()) // such a job also waits for the other runs of its shared key
                .map(lease -> reading.at().plus(maxWait(state, lease)).plus(reserved));
        Optional<Instant> deadline = earlier.filter(before -> lost.equals(Optional.of(before.lost)))
                .flatMap(Takeover::deadline)
                .filter(before -> bound.filter(before::isBefore).isPresent())
                .or(() -> bound);
        return lost.map(node -> new Takeover(node, deadline));
    }

    /** Without a ledger, only the earlier reading or the record of an agent names the former holder. */
    private static Stream<String> formerHolders(KeyFacts facts, Reading reading) {
        if (!facts.terms.isEmpty()) {
            return facts.terms.stream()
                    .limit(1)
                    .filter(term -> term.ended().isEmpty())
                    .map(Recorded::node);
        }
        List<String> dead = reading.departures().deadAgents().getOrDefault(facts.key.normal(), List.of());
        return Stream.of(
                        facts.last.flatMap(LastTerm::node),
                        facts.earlier.flatMap(KeyVerdict::holder).map(Holder::node),
                        dead.stream().findFirst().filter(_ -> dead.size() == 1))
                .flatMap(Optional::stream);
    }

    /** A new holder waits 1.25 leases. Before that, Postgres may keep the session of a silent holder for 1.3 leases. */
    private static Duration maxWait(KeyState state, Duration lease) {
        Duration wait = lease.multipliedBy(state == KeyState.SILENT ? 255 : 125).dividedBy(100);
        return state == KeyState.HELD ? wait : wait.plus(POLL);
    }

    private static boolean answers(String node, Reading reading) {
        return reading.nodes().living().contains(node)
                && !reading.nodes().silent().contains(node);
    }

    /** Names the lost node, the nodes that may succeed it, and the remaining wait. */
    String describe(List<String> successors, Reading reading, boolean isSilent) {
        String next = successors.isEmpty() || successors.size() > 3 ? "A standby" : String.join(" or ", successors);
        String when = deadline.filter(reading.at()::isBefore)
                .map(end -> Duration.between(reading.at(), end).plusMillis(999).toSeconds())
                .map(left -> " takes over within about " + DurationText.of(Duration.ofSeconds(left)) + ".")
                .orElse(" is taking over.");
        return lost + (isSilent || !answers(lost, reading) ? " is unreachable. " : " has lost the key. ") + next + when;
    }
}
