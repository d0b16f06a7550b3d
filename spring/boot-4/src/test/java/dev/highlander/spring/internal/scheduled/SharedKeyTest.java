package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.job.JobStatus;
import dev.highlander.job.Run;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import dev.highlander.spring.Refusals;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.Assert;

/** Scheduled methods of one bean that name the same key. */
@Tag("slow")
class SharedKeyTest extends ScheduledFixture {
    @Test
    void methods_with_one_key_take_turns_on_a_large_scheduler_and_keep_their_own_settings() {
        application(Turns.class)
                .withPropertyValues("spring.task.scheduling.pool.size=4")
                .run(context -> {
                    for (int run = 0; run < 3; run++) { // one is a retry
                        assertThat(List.of(ran.next(), ran.next())).containsExactly("began", "ended");
                    }
                });
    }

    @Test
    void settings_of_the_key_must_agree() {
        Refusals.assertRefused(application(TwoGraces.class), "rebuild and update", "same grace");
    }

    @Test
    void a_method_that_is_off_gets_a_warning_and_need_not_agree() {
        try (Log log = Log.of("dev.highlander.spring")) {
            application(TwoGraces.class)
                    .withPropertyValues("rebuild=-")
                    .run(context -> assertThat(jobs(context))
                            .extracting(JobStatus::name)
                            .containsExactly("update"));

            assertThat(log.all()).filteredOn(line -> line.contains("only some")).hasSize(1);
        }
    }

    @Test
    void methods_of_two_beans_are_refused() {
        Refusals.assertRefused(
                application(Turns.class, TwoGraces.class).withPropertyValues("rebuild=-"), "\"jobs\"", "into one bean");
    }

    static class Turns {
        private final CountDownLatch bothHaveBegun = new CountDownLatch(2);
        private final Ran ran;

        Turns(Ran ran) {
            this.ran = ran;
        }

        @Scheduled(initialDelay = 0)
        @ClusterSingleton(value = "jobs", retries = "1", retryPause = "10ms")
        void update(Run run) throws InterruptedException {
            rebuild();
            Assert.state(run.attempt() > 1, "on purpose");
        }

        @Scheduled(initialDelay = 0)
        @ClusterSingleton("${key:jobs}")
        void rebuild() throws InterruptedException {
            ran.tell("began");
            bothHaveBegun.countDown();
            boolean _ = bothHaveBegun.await(300, TimeUnit.MILLISECONDS);
            ran.tell("ended");
        }
    }

    static class TwoGraces {
        @Scheduled(cron = "@yearly")
        @ClusterSingleton(value = "jobs", grace = "1s")
        void update() {}

        @Scheduled(cron = "${rebuild:@yearly}")
        @ClusterSingleton("jobs")
        void rebuild() {}
    }
}
