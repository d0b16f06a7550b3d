package dev.highlander.spi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.testkit.ManualTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Holds whose settle follows the grant. */
class ClaimantsTest implements Claimant {
    private static final long HOLD = 7;

    private final Queue<Runnable> inbox = new ArrayDeque<>();
    private final List<String> seen = new ArrayList<>();
    private final Trust trust = new Trust(Lease.DEFAULT, ManualTime.create());
    private final Claimants claimants = new Claimants(
            inbox::add,
            Runnable::run,
            claim -> seen.add("withdrawn"),
            (ending, hold) -> seen.add("released " + hold + ": " + ending));
    private Claim claim;
    private long number;

    @BeforeEach
    void claim() {
        claim = claimants.claim(Key.number(1), this, given -> number = given);
        work();
    }

    private void work() {
        for (Runnable work = inbox.poll(); work != null; work = inbox.poll()) {
            work.run();
        }
    }

    @Test
    void a_settling_hold_has_no_start_until_the_service_permits_it() {
        claimants.settling(number, HOLD, trust, 500);
        assertThat(seen).containsExactly("granted, not before 500");

        claimants.startable(HOLD, 42);
        assertThat(seen).containsExactly("granted, not before 500", "startable 42");
    }

    @Test
    void a_hold_that_is_released_during_its_settle_never_becomes_startable() {
        claimants.settling(number, HOLD, trust, 500).release("stepped down");
        claimants.startable(HOLD, 42);
        work();
        claimants.startable(HOLD, 42);

        assertThat(seen).containsExactly("granted, not before 500", "released 7: stepped down");
    }

    @Test
    void an_interrupted_hold_is_not_lost_and_says_so_until_it_is_confirmed() {
        Hold hold = claimants.settling(number, HOLD, trust, 500);
        claimants.startable(HOLD, 42);

        claimants.interrupted(HOLD);
        assertThat(hold.isInterrupted()).isTrue();

        claimants.confirmed(HOLD);
        assertThat(hold.isInterrupted()).isFalse();
        assertThat(seen).containsExactly("granted, not before 500", "startable 42");
    }

    @Test
    void a_grant_that_crosses_a_withdrawal_is_released_unseen() {
        claim.withdraw();
        claimants.settling(number, HOLD, trust, 500);
        claimants.startable(HOLD, 42);
        work();

        assertThat(seen).containsExactly("withdrawn", "released 7: not started");
    }

    @Test
    void a_grant_after_a_withdrawal_is_released_unseen() {
        claim.withdraw();
        work();

        assertThat(claimants.settling(number, HOLD, trust, 500)).isNull();
        work();
        assertThat(seen).containsExactly("withdrawn", "released 7: not started");
    }

    @Override
    public void granted(Hold hold) {
        seen.add("granted, not before " + hold.startNotBefore());
    }

    @Override
    public void startable(Hold hold) {
        seen.add("startable " + hold.token());
    }

    @Override
    public void lost(Hold hold, Loss why) {
        seen.add("lost");
    }
}
