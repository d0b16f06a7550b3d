package dev.highlander.postgres.internal.session;

import dev.highlander.interleavings.Interleavings;
import dev.highlander.interleavings.StandingTime;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import dev.highlander.spi.Sent;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A hold is read by the child's threads and the watchdog while the session's confirms it. */
public class HoldInterleavingTest {
    private static final Sent GRANT = new Sent(10, 0);

    @Test
    public void trust_is_never_seen_to_fall_while_checks_are_confirmed() {
        Interleavings.of(() -> {
            SessionTrust trust = new SessionTrust(new StandingTime(), 100);
            Thread session = Interleavings.start(() -> {
                trust.raise(new Sent(20, 0));
                trust.raise(new Sent(30, 0));
            });
            long first = trust.deadBy(GRANT);
            long second = trust.deadBy(GRANT);
            assertTrue(first <= second, first + " then " + second);
            Interleavings.join(session);
            assertEquals(130, trust.deadBy(GRANT));
        });
    }

    @Test
    public void of_two_that_release_a_hold_one_does() {
        Interleavings.of(() -> {
            AtomicInteger released = new AtomicInteger();
            PostgresHold hold = new PostgresHold(
                    1,
                    Key.number(1),
                    new Nobody(),
                    0,
                    GRANT,
                    new SessionTrust(new StandingTime(), 100),
                    (id, ending) -> released.incrementAndGet());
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
