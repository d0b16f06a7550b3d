package dev.highlander.lock;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A claim may meet an error, as for lack of memory. Without another try, its node would stand by for ever. */
@Tag("slow")
class LocalClaimRetryTest {
    @TempDir
    Path directory;

    /** The system's, which fails the first time that it is asked for the date. */
    private static final class PoorTime implements Time {
        private final AtomicBoolean poor = new AtomicBoolean(true);

        @Override
        public long nanos() {
            return Time.system().nanos();
        }

        @Override
        public long leap() {
            return Time.system().leap();
        }

        @Override
        public Instant instant() {
            if (poor.getAndSet(false)) {
                throw new OutOfMemoryError("Java heap space");
            }
            return Instant.now();
        }

        @Override
        public Agenda agenda(String name) {
            return Time.system().agenda(name);
        }

        @Override
        public Fork fork(String name, Runnable work) {
            return Time.system().fork(name, work);
        }
    }

    @Test
    void a_claim_is_tried_again_after_an_error() throws Exception {
        CountDownLatch startable = new CountDownLatch(1);
        Claimant claimant = new Claimant() {
            @Override
            public void granted(Hold hold) {}

            @Override
            public void startable(Hold hold) {
                hold.release();
                startable.countDown();
            }

            @Override
            public void lost(Hold hold, Loss why) {}
        };
        try (LocalLocks locks =
                LocalLocks.builder().directory(directory).time(new PoorTime()).open()) {
            Claim claim = locks.claim(Key.of("child"), claimant);
            assertThat(startable.await(120, SECONDS)).isTrue();
            claim.withdraw();
        }
    }
}
