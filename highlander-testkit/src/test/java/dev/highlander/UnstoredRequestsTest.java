package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Locks;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A node that misses an unstored request must learn of it later, even if it has noticed no outage. */
class UnstoredRequestsTest {
    private static final Duration CONVERGENCE = Duration.ofSeconds(30);

    private final ManualTime time = ManualTime.create();
    private final SharedLocks service = new SharedLocks(time);
    private final Singleton first = relay("a");
    private final Singleton second = relay("b");
    private final Locks asker = service.open("asker");

    private Singleton relay(String node) {
        return Highlander.with(service.open(node))
                .withoutShutdownHook()
                .start(ChildSpec.service("relay", () -> () -> {}));
    }

    private void send(String text) {
        asker.messages().orElseThrow().send(text);
        time.advance(Duration.ofSeconds(1));
    }

    private void sendToFirstOnly(String request) {
        AtomicInteger copies = new AtomicInteger();
        service.loses = text -> text.equals(request) && copies.getAndIncrement() > 0;
        send(request);
    }

    @Test
    void a_node_learns_of_the_end_even_if_the_askers_clock_is_behind() {
        send(RequestText.of("standstill key relay 5000 passing anna"));
        sendToFirstOnly(RequestText.of("go key relay 1000 bert"));
        assertThat(second.standstill()).isPresent();

        time.advance(CONVERGENCE);

        assertThat(first.standstill()).isEmpty();
        assertThat(second.standstill()).isEmpty();
    }

    @Test
    void a_node_learns_of_a_pause_that_it_has_missed_or_that_is_older_than_itself() {
        sendToFirstOnly(RequestText.of("standstill key relay 5000 passing anna"));
        Singleton later = relay("c");

        time.advance(CONVERGENCE);

        assertThat(second.standstill()).isPresent();
        assertThat(later.standstill()).isPresent();
    }

    @Test
    void a_drain_ends_with_the_drained_process() {
        send(RequestText.of("standstill node b 5000 passing anna"));
        assertThat(second.standstill()).isPresent();

        service.kill("b");
        Singleton restarted = relay("b");
        time.advance(CONVERGENCE);

        assertThat(restarted.standstill()).isEmpty();
    }
}
