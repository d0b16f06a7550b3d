package dev.highlander.postgres.internal.protocol;

import static dev.highlander.postgres.internal.protocol.HandTurned.BACKEND;
import static dev.highlander.postgres.internal.protocol.HandTurned.KEY;
import static dev.highlander.postgres.internal.protocol.HandTurned.LEASE;
import static dev.highlander.postgres.internal.protocol.HandTurned.OTHER_KEY;
import static dev.highlander.postgres.internal.protocol.Phase.STARTABLE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * A server whose every reply takes a quarter of the lease, which is within the limit: by the time that a check is answered,
 * the next one is due.
 */
final class SlowServerTest {
    private final HandTurned node = HandTurned.connected();
    private long checkedAt;

    /** Has a request answered a quarter of a lease later. */
    private Request turn() {
        while (node.next() == null) {
            node.turn(Math.max(1, node.protocol.wakeAt() - node.now));
        }
        Request request = node.next();
        checkedAt = request instanceof Request.Beat ? node.now : checkedAt;
        node.turn(LEASE.nanos() / 4);
        node.answer(replyTo(request));
        if (request instanceof Request.Try) {
            node.hear(BACKEND, "mark 1");
        }
        return request;
    }

    private static Reply replyTo(Request request) {
        if (request instanceof Request.Try attempt) {
            Set<LockId> free = new HashSet<>(attempt.locks());
            free.remove(OTHER_KEY); // somebody else's
            return new Reply.Acquired(free, true, 1);
        }
        if (request instanceof Request.IssueTokens begin) {
            return new Reply.Began(begin.locks().stream().collect(Collectors.toMap(lock -> lock, lock -> 5L)));
        }
        return request instanceof Request.Beat ? new Reply.Checked(true) : new Reply.Applied(Set.of(KEY));
    }

    private void turnUntil(Phase wanted) {
        for (int i = 0; i < 50 && node.protocol.phase(KEY) != wanted; i++) {
            turn();
        }
        assertThat(node.protocol.phase(KEY)).isEqualTo(wanted);
    }

    @Test
    void a_key_that_it_grants_may_start() {
        node.claim(1, KEY);

        turnUntil(STARTABLE);
    }

    @Test
    void what_runs_has_its_checks_in_time_whatever_else_is_wanted() {
        node.startable(1, KEY, 5);
        node.nextBeat();
        checkedAt = node.now;
        node.answer(new Reply.Checked(true));
        node.claim(2, OTHER_KEY);

        for (int i = 0; i < 50; i++) {
            long stopAt = checkedAt + LEASE.nanos() - LEASE.stopBudget() - LEASE.margin();
            Request request = turn();
            assertThat(node.now).as("when %s is answered", request).isLessThan(stopAt);
        }
    }

    @Test
    void a_key_is_given_back() {
        long hold = node.startable(1, KEY, 5).hold();
        turn();
        node.withdraw(1);
        node.release(hold);

        turnUntil(null);
    }
}
