package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.highlander.lock.Messages;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.ChildSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

@Tag("thorough")
class MovingASingletonTest extends NodesOfOneMachine {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private Singleton relay(String node) {
        return node(node).start(ChildSpec.service("relay", () -> () -> {}));
    }

    /** Asks again if the machine is so busy that a node has not answered in time. */
    private static <T> T ask(Callable<T> request, Predicate<T> isDone) throws Exception {
        T last = request.call();
        for (long end = System.nanoTime() + TIMEOUT.toNanos(); !isDone.test(last) && System.nanoTime() < end; ) {
            last = request.call();
        }
        assertThat(isDone.test(last)).as("%s", last).isTrue();
        return last;
    }

    private static Receipt done(Callable<Receipt> request) throws Exception {
        return ask(request, receipt -> receipt.outcome() == Receipt.Outcome.DONE);
    }

    @Test
    @Execution(CONCURRENT)
    void any_node_can_ask_the_holder_to_step_down() throws Exception {
        Singleton a = relay("a");
        assertThat(a.awaitRunning(TIMEOUT)).isTrue();
        Singleton b = relay("b");

        Highlander c = node("c");

        assertThat(done(() -> c.request(Request.stepDown("relay"))).nodes()).contains("a");

        assertThat(b.awaitRunning(TIMEOUT)).isTrue();
        assertThat(a.isRunning()).isFalse();
        assertThat(a.standingAside()).isPresent();
    }

    @Test
    @Execution(CONCURRENT)
    void a_singleton_moves_to_the_node_that_is_named_and_passes_over_all_others() throws Exception {
        List<Singleton> all = new ArrayList<>();
        for (String name : List.of("a", "b", "c", "d")) {
            all.add(relay(name));
            assertThat(all.get(0).awaitRunning(TIMEOUT)).isTrue();
        }

        assertThat(done(() -> nodes.get(1).request(Request.move("relay", "d"))).nodes())
                .contains("d");

        assertThat(all.get(3).awaitRunning(TIMEOUT)).isTrue();
        assertThat(all.subList(0, 3)).noneMatch(Singleton::isRunning);
    }

    @Test
    @Execution(CONCURRENT)
    void a_paused_key_runs_nowhere_until_it_is_resumed() throws Exception {
        Singleton a = relay("a");
        assertThat(a.awaitRunning(TIMEOUT)).isTrue();
        Highlander c = node("c");

        Receipt paused = done(() -> c.request(Request.pause("relay")));

        assertThat(paused.busy()).isEmpty();
        assertThat(paused.lasting()).isTrue();
        assertThat(a.state()).isEqualTo(State.STANDBY);
        assertThat(a.standstill().map(Standstill::asker)).contains("node c");
        Singleton other = nodes.get(0).start(ChildSpec.service("other", () -> () -> {}));
        assertThat(other.awaitRunning(TIMEOUT)).isTrue();

        Receipt _ = done(() -> c.request(Request.resume("relay")));
        assertThat(a.awaitRunning(TIMEOUT)).isTrue();
    }

    @Test
    @Execution(CONCURRENT)
    void a_late_repetition_does_not_undo_a_newer_request() throws Exception {
        Singleton a = relay("a");
        assertThat(a.awaitRunning(TIMEOUT)).isTrue();
        Messages messages = opened.get(0).messages().orElseThrow();
        String pause = RequestText.of("standstill key relay 1 passing anna");
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        Subscription _ = messages.listen(heard::add);

        for (String text : List.of(pause, RequestText.of("go key relay 2 anna"), pause, "who relay")) {
            messages.send(text);
        }

        String last = "";
        while (!last.startsWith("at ")) { // the answer to the last of them
            last = heard.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(last).isNotNull();
        }
        assertThat(a.awaitRunning(TIMEOUT)).isTrue();
        assertThat(a.standstill()).isEmpty();
    }

    @Test
    @Execution(CONCURRENT)
    void nothing_moves_to_a_node_that_does_not_wait_for_the_key() throws Exception {
        Singleton a = relay("a");
        assertThat(a.awaitRunning(TIMEOUT)).isTrue();

        assertThat(node("b").request(Request.move("relay", "b")).outcome()).isEqualTo(Receipt.Outcome.NOT_DONE);

        assertThat(a.isRunning()).isTrue();
    }

    /** A node that was away may hear of a pause after its end. */
    @Test
    @Execution(CONCURRENT)
    void the_store_wins_over_a_late_text() throws Exception {
        Singleton relay = relay("a");
        assertThat(relay.awaitRunning(TIMEOUT)).isTrue();
        Messages messages = opened.get(0).messages().orElseThrow();
        CountDownLatch handled = new CountDownLatch(1);
        Subscription _ = messages.listen(text -> {
            if (text.contains("here 9 ")) {
                handled.countDown();
            }
        });

        // The node answers the roll call once it has handled the requests.
        messages.send(RequestText.of("standstill key relay 1 lasting anna;standstill node a 1 lasting anna"));
        messages.send("roll 9 all");

        assertThat(handled.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(relay.standstill()).isEmpty();
        assertThat(relay.isRunning()).isTrue();
    }
}
