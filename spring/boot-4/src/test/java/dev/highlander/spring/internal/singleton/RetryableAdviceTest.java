package dev.highlander.spring.internal.singleton;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.internal.singleton.RetryAdviceTest.Work;
import org.junit.jupiter.api.Test;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** {@link RetryAdviceTest} with the retries of Spring Framework 7. The build for Boot 3.5 leaves this class out. */
class RetryableAdviceTest {
    @Test
    void a_scheduled_method_is_not_retried() {
        RetryAdviceTest.assertOneAttempt(RetryAdviceTest.LOSS, Job.class);
    }

    @EnableScheduling
    @EnableResilientMethods
    static class Job {
        private final Work work;

        Job(Work work) {
            this.work = work;
        }

        @Retryable
        @Scheduled(fixedDelay = 3_600_000)
        @ClusterSingleton("import")
        public void importAll() {
            work.attempt();
        }
    }
}
