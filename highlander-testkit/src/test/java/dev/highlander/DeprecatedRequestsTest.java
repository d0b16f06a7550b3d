package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.highlander.Standstill.Kind;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Notes;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.ChildSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** The methods that 0.2.0 released for requests still reach the nodes. */
@SuppressWarnings("deprecation")
@Tag("thorough")
class DeprecatedRequestsTest extends NodesOfOneMachine {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Key RELAY = Key.of("relay");

    private Singleton first;
    private Messages messages;
    private Optional<Notes> notes;

    @BeforeEach
    void start() throws InterruptedException {
        first = relay("a");
        assertThat(first.awaitRunning(TIMEOUT)).isTrue();
        messages = opened.get(0).messages().orElseThrow();
        notes = opened.get(0).notes();
    }

    private Singleton relay(String node) {
        return node(node).start(ChildSpec.service("relay", () -> () -> {}));
    }

    /** Asks again if the machine is so busy that a node has not answered in time. */
    private static <T> T ask(Callable<T> request, Predicate<T> isDone) throws Exception {
        T last = request.call();
        for (long end = System.nanoTime() + TIMEOUT.toNanos(); !isDone.test(last) && System.nanoTime() < end; ) {
            last = request.call();
        }
        return last;
    }

    @Test
    @Execution(CONCURRENT)
    void a_key_is_located_moved_and_given_up() throws Exception {
        Singleton second = relay("b");
        Predicate<Handover> isDone = handover -> handover.outcome() == Handover.Outcome.DONE;

        assertThat(Location.ask(messages, RELAY, TIMEOUT).flatMap(Location::node))
                .contains("a");
        assertThat(ask(() -> Handover.move(messages, RELAY, "b", "anna", TIMEOUT), isDone)
                        .node())
                .contains("b");
        assertThat(second.awaitRunning(TIMEOUT)).isTrue();
        assertThat(ask(() -> Handover.stepDown(messages, RELAY, "anna", TIMEOUT), isDone)
                        .node())
                .contains("b");
    }

    @Test
    @Execution(CONCURRENT)
    void a_pause_begins_is_listed_and_ends() throws Exception {
        Compliance begun = ask(
                () -> Compliance.begin(messages, notes, Kind.KEY, "relay", "anna", Duration.ofSeconds(1)),
                compliance -> !compliance.nodes().isEmpty());

        assertThat(begun.nodes()).containsExactly("a");
        assertThat(ask(() -> Standstill.ask(messages, Duration.ofSeconds(1)), heard -> !heard.isEmpty()))
                .extracting(Standstill::asker)
                .containsOnly("anna");
        assertThat(Standstill.ofNotes(storedNotes()))
                .extracting(Standstill::name)
                .containsExactly("relay");

        Compliance ended = ask(
                () -> Compliance.end(messages, notes, Kind.KEY, "relay", "anna", Duration.ofSeconds(1)),
                compliance -> !compliance.nodes().isEmpty());

        assertThat(ended.nodes()).containsExactly("a");
        assertThat(first.awaitRunning(TIMEOUT)).isTrue();
    }

    @Test
    @Execution(CONCURRENT)
    void a_drain_and_its_end_take_a_name_that_nobody_knows() throws Exception {
        Highlander operator = nodes.get(0);

        assertThat(operator.drain("unknown").lasting()).isTrue();
        assertThat(Standstill.ofNotes(storedNotes()))
                .extracting(Standstill::name)
                .containsExactly("unknown");

        assertThat(operator.undrain("unknown").lasting()).isTrue();
        assertThat(Standstill.ofNotes(storedNotes())).isEmpty();
    }

    private Map<String, String> storedNotes() throws Exception {
        node("reader");
        CompletableFuture<Map<String, String>> stored = new CompletableFuture<>();
        Subscription reading =
                opened.get(opened.size() - 1).notes().orElseThrow().listen(stored::complete);
        try {
            return stored.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            reading.close();
        }
    }
}
