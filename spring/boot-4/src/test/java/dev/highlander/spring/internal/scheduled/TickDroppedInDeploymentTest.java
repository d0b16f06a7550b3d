package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Ran;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.annotation.Scheduled;

/** A tick that waited for the scheduler's thread when its instance was stopped once ran nowhere. */
class TickDroppedInDeploymentTest extends ScheduledFixture {
    @Test
    void the_next_instance_runs_the_tick_that_had_to_wait() {
        application(SameTick.class).run(context -> {
            assertThat(ran.next()).isEqualTo("first began");
            await().atMost(PATIENCE)
                    .until(() -> Instant.now()
                            .isAfter(context.getBean(SameTick.class).began.plusSeconds(1)));
            Thread closing = beginToClose(context, singleton(context));
            context.getBean(SameTick.class).end.countDown();
            closing.join();
        });

        application(Successor.class).run(context -> assertThat(ran.next()).isEqualTo("second ran"));
    }

    @ClusterSingleton(value = "jobs", grace = "10m")
    static class SameTick {
        private final Ran ran;
        private final CountDownLatch end = new CountDownLatch(1);
        private volatile Instant began = Instant.MIN;

        SameTick(Ran ran) {
            this.ran = ran;
        }

        @Scheduled(initialDelay = 0)
        void first() throws InterruptedException {
            began = Instant.now();
            ran.tell("first began");
            end.await();
        }

        @Scheduled(initialDelay = 500, fixedRate = 86_400_000)
        void second() {
            ran.tell("second did not wait");
        }
    }

    @ClusterSingleton(value = "jobs", grace = "10m")
    record Successor(Ran ran) {
        @Scheduled(initialDelay = 86_400_000, fixedRate = 86_400_000)
        void second() {
            ran.tell("second ran");
        }
    }
}
