package dev.highlander.spi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.highlander.interleavings.Interleavings;
import dev.highlander.interleavings.StandingTime;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A hold is read by the child's threads and the watchdog while the session's confirms it. */
public class HoldInterleavingTest {
    private static final Sent GRANT = new Sent(10, 0);

    @Test
    public void trust_is_never_seen_to_fall_while_checks_are_confirmed() {
        Interleavings.of(() -> {
            Trust trust = new Trust(Lease.DEFAULT, new StandingTime());
            Trust hold = trust.orFrom(GRANT);
            Thread session = Interleavings.start(() -> {
                trust.extend(new Sent(20, 0));
                trust.extend(new Sent(30, 0));
            });
            long first = hold.deadBy();
            long second = hold.deadBy();
            assertTrue(first <= second, first + " then " + second);
            Interleavings.join(session);
            assertEquals(30 + Lease.DEFAULT.nanos(), hold.deadBy());
        });
    }

    @Test
    public void of_two_that_release_a_hold_one_does() {
        Interleavings.of(() -> {
            AtomicInteger released = new AtomicInteger();
            Claimants claimants = new Claimants(
                    Runnable::run, Runnable::run, claim -> {}, (ending, id) -> released.incrementAndGet());
            claimants.claim(Key.number(1), new Nobody(), claim -> {});
            Hold hold = claimants.settling(1, 1, new Trust(Lease.DEFAULT, new StandingTime()), 0);
            Thread other = Interleavings.start(hold::release);
            hold.release();
            Interleavings.join(other);
            assertEquals(1, released.get());
        });
    }

    private static final class Nobody implements Claimant {
        @Override
        public void granted(Hold hold) {}

        @Override
        public void startable(Hold hold) {}

        @Override
        public void lost(Hold hold, Loss why) {}
    }
}
