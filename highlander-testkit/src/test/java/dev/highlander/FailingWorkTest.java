package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.node.OpenSingletons;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.request.Trouble.Kind;
import dev.highlander.internal.singleton.report.FailureWatch;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.ManagedComponent;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A singleton reports the failures of its pollers and listeners, and goes on running. */
class FailingWorkTest {
    private final Exception failure = new IllegalStateException("secret", new IOException("secret"));
    private final ManualTime time = ManualTime.withThreads();
    private final FakeLocks locks = FakeLocks.withoutLease(time).automatic();
    private final FailureWatch poller = new FailureWatch(OpenSingletons::workOf);
    private final FailureWatch otherPoller = new FailureWatch(OpenSingletons::workOf);
    private Singleton singleton;

    @BeforeEach
    void start() {
        singleton = Highlander.with(locks)
                .withoutShutdownHook()
                .start(ChildSpec.component("orders", () -> ManagedComponent.of(() -> {}, () -> {})));
        time.runUntil(() -> singleton.state() == State.RUNNING);
        poller.begin(singleton.term());
        otherPoller.begin(singleton.term());
    }

    @AfterEach
    void stop() {
        ((OpenSingleton) singleton).beginToClose();
        time.runUntil(() -> singleton.state() == State.CLOSED);
        time.close();
    }

    @Test
    void only_failures_that_last_are_a_problem_of_the_health_and_it_stays_up() {
        try (NodeHealth health = new NodeHealth(locks, Duration.ofSeconds(30))) {
            poller.pollFailed(failure, Duration.ZERO, false);
            assertThat(kind()).contains(Kind.WORK_FAILED);
            assertThat(health.problems(List.of(singleton))).isEmpty();

            keepFailing();

            assertThat(health.problems(List.of(singleton)))
                    .singleElement()
                    .asString()
                    .contains("orders", " 4 ", IOException.class.getName())
                    .doesNotContain("secret");
            assertThat(health.complaint(List.of(singleton))).isEmpty();
            assertThat(singleton.state()).isEqualTo(State.RUNNING);
        }
    }

    @Test
    void only_a_message_of_the_failing_poller_ends_its_problem() {
        keepFailing();

        otherPoller.messageHandled();
        otherPoller.pollFailed(failure, Duration.ZERO, false);
        assertThat(kind()).contains(Kind.WORK_KEEPS_FAILING);

        otherPoller.messageHandled();
        poller.messageHandled();
        assertThat(kind()).isEmpty();
    }

    @Test
    void a_paused_listener_hides_no_problem() {
        keepFailing();

        ((OpenSingleton) singleton).hints().work().reportCheckOfWork(false, Trouble.NOT_RECEIVING);

        assertThat(kind()).contains(Kind.WORK_KEEPS_FAILING);
    }

    @Test
    void the_failures_end_with_the_term() {
        keepFailing();
        Term first = singleton.term().orElseThrow();

        singleton.stepDown(Duration.ZERO);

        time.runUntil(() -> !first.isHeld() && singleton.state() == State.RUNNING);
        assertThat(kind()).isEmpty();
        keepFailing(); // as a consumer that the first term has left behind
        assertThat(kind()).isEmpty();
    }

    @Test
    void causes_that_form_a_cycle_are_reported_too() {
        Exception inner = new IOException();
        inner.initCause(new IOException(inner));

        poller.messageFailed(inner);

        assertThat(kind()).contains(Kind.WORK_FAILED);
    }

    private void keepFailing() {
        for (int i = 0; i < 3; i++) {
            time.advance(Duration.ofSeconds(30));
            poller.pollFailed(failure, Duration.ofSeconds(30), false);
        }
    }

    private Optional<Kind> kind() {
        return NodeHealth.troubleOf(singleton).map(Trouble::kind);
    }
}
