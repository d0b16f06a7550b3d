package dev.highlander.sample;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.testkit.HighlanderTest;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** A test of the testkit's own kind, on the JUnit that this line of Boot brings. */
@HighlanderTest
class WithoutSpringTest {
    private final CountDownLatch never = new CountDownLatch(1);

    @Test
    void has_a_node_of_its_own(Highlander highlander) throws Exception {
        Singleton relay = highlander.start(highlander.task("mail-relay", term -> never.await()));

        assertThat(relay.awaitRunning(Duration.ofMinutes(2))).isTrue();
    }
}
