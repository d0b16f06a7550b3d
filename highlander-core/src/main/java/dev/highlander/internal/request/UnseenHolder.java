package dev.highlander.internal.request;

import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.request.RollCall.Answers;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.State;
import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides whether a child may still run although all nodes that answer have stopped theirs. A holder that has lost its connection
 * hears no request and may be listed nowhere, but its child goes on for up to a lease. There is no I/O.
 *
 * @param answers the answers to a drain or a pause, none of which is busy
 * @param terms the last term of each key, read after those answers; empty if they are not stored or can't be read
 */
record UnseenHolder(RequestFindings before, Answers answers, List<LastTerm> terms) {
    boolean mayRun() {
        boolean hasLeft = Stream.concat(before.awaited().stream(), answers.vanished().stream())
                .anyMatch(node -> !hasConfirmed(node));
        if (unconfirmed().findAny().isPresent()) {
            return true;
        }
        if (before.isNode()) {
            return hasLeft;
        }
        // Only a running holder proves that earlier children are down. A holder that settles is still waiting for them.
        boolean wasRunning = before.snapshot().held(before.subject()).anyMatch(entry -> entry.state() == State.RUNNING);
        return ofSubject().findAny().isEmpty() && (hasLeft || !wasRunning);
    }

    /** The longest lease that such a holder is known to have, by its term or by the other nodes; otherwise {@code own}. */
    Lease lease(List<Duration> ofNodes, Lease own) {
        return Stream.concat(unconfirmed().flatMap(term -> term.lease().stream()), ofNodes.stream())
                .filter(length -> length.compareTo(Lease.MIN) >= 0 && length.compareTo(Lease.MAX) <= 0)
                .max(Duration::compareTo)
                .map(Lease::of)
                .orElse(own);
    }

    /** A node answers before the end of its term is stored, so its word counts too. */
    private Stream<LastTerm> unconfirmed() {
        return ofSubject()
                .filter(term -> term.end() != LastTerm.End.STOPPED
                        && term.node().filter(this::hasConfirmed).isEmpty());
    }

    private Stream<LastTerm> ofSubject() {
        String name = before.subject().name();
        return terms.stream()
                .filter(term -> before.isNode()
                        ? term.node()
                                .filter(node -> NodeNames.isCalled(node, name))
                                .isPresent()
                        : term.key().normal().equals(Key.parse(name).normal()));
    }

    private boolean hasConfirmed(String node) {
        return answers.names().contains(node) && !answers.vanished().contains(node);
    }
}
