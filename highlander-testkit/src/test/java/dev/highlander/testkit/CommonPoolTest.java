package dev.highlander.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.supervisor.ChildSpec;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.platform.testkit.engine.EngineTestKit;

/** A child that is the first to need the common pool leaves a thread of that pool behind, which must not fail its test. */
class CommonPoolTest {
    /** Run by the test below only: its name is no test class's name. */
    @HighlanderTest
    static class NeedsIt {
        @Test
        void works(Highlander highlander) throws Exception {
            CountDownLatch worked = new CountDownLatch(1);
            Singleton singleton = highlander.start(ChildSpec.task("child", () -> {
                var _ = ForkJoinPool.commonPool().submit(worked::countDown);
                new CountDownLatch(1).await();
            }));
            assertThat(singleton.awaitRunning(Duration.ofMinutes(2))).isTrue();
            assertThat(worked.await(120, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void may_be_needed_by_a_child_first() {
        EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(NeedsIt.class))
                .execute()
                .testEvents()
                .assertStatistics(stats -> stats.succeeded(1).failed(0));
    }
}
