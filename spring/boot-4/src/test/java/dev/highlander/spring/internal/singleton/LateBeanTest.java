package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** A singleton runs nowhere if Spring learns its class only after the start, when the bean is made. The log must say so. */
class LateBeanTest {
    private static final String WARNING = "does not run on this instance";

    @Test
    void a_singleton_that_is_made_too_late_is_told_in_the_log() throws Exception {
        try (Log log = Log.of("dev.highlander.spring")) {
            Fakes.granted().withUserConfiguration(LazyJob.class).run(context -> {
                assertThat(log.all()).noneMatch(line -> line.contains(WARNING));

                context.getBean(Runnable.class).run();

                assertThat(log.awaits(WARNING)).contains("The bean \"job\"");
            });
        }
    }

    @Test
    void a_lazy_singleton_whose_class_is_known_is_no_reason_for_a_warning() {
        try (Log log = Log.of("dev.highlander.spring")) {
            Fakes.granted()
                    .withBean(Job.class, Job::new, definition -> definition.setLazyInit(true))
                    .run(context -> assertThat(context.getBean(Job.class)).isNotNull());
            assertThat(log.all()).noneMatch(line -> line.contains(WARNING));
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class LazyJob {
        @Bean
        @Lazy
        Runnable job() {
            return new Job();
        }
    }

    static class Job implements Runnable {
        @Override
        public void run() {}

        @ClusterSingleton("jobs")
        void loop() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }
}
