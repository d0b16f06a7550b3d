package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Messages;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.ChildSpec;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A node that was away heard a pause after its end. It then stayed paused for ever, although the store had no pause. */
class LateTextAfterAStoredEndTest extends NodesOfOneMachine {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void the_store_wins_over_a_late_text() throws Exception {
        Singleton relay = node("a").start(ChildSpec.service("relay", () -> () -> {}));
        assertThat(relay.awaitRunning(PATIENCE)).isTrue();
        Messages messages = opened.get(0).messages().orElseThrow();
        CountDownLatch handled = new CountDownLatch(1);
        Subscription unused = messages.listen(text -> {
            if (text.contains("obeys ")) {
                handled.countDown();
            }
        });

        // The node answers the last request once it has handled the others.
        messages.send("standstill key relay 1 lasting anna;standstill node a 1 lasting anna;go node a 2 anna");

        assertThat(handled.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(relay.standstill()).isEmpty();
        assertThat(relay.isRunning()).isTrue();
    }
}
