package dev.highlander;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.request.Trouble;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.ManagedComponent;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.Task;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import dev.highlander.time.Time;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How components and services are stopped, with real threads in virtual time. */
class ComponentTest {
    private final ManualTime time = ManualTime.withThreads();
    private final FakeLocks locks = FakeLocks.withoutLease(time).automatic();
    private final List<Transition> heard = new CopyOnWriteArrayList<>();
    private final Highlander node = Highlander.with(locks).withoutShutdownHook().listener(heard::add);
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final CountDownLatch workEnds = new CountDownLatch(1);
    private final IOException failure = new IOException("secret");

    @AfterEach
    void stopAll() {
        workEnds.countDown();
        node.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
        time.advance(ofMinutes(1));
        time.close();
    }

    private void slowStop() throws InterruptedException {
        calls.add("stop");
        workEnds.await();
    }

    private void fail() throws IOException {
        throw failure;
    }

    private OpenSingleton run(ChildSpec child) {
        Singleton singleton = node.start(child);
        time.runUntil(singleton::isRunning);
        return (OpenSingleton) singleton;
    }

    private void stepDown(Singleton singleton) {
        singleton.stepDown(ofMinutes(30));
        time.runUntil(() -> calls.contains("stop"));
    }

    private boolean isReleased() {
        return locks.holds().get(0).isReleased();
    }

    /** Lets the work end, and returns the change that follows. */
    private Transition finishWork() {
        assertThat(isReleased()).isFalse();
        workEnds.countDown();
        time.runUntil(() -> heard.stream().anyMatch(change -> change.to() == State.STANDBY));
        assertThat(isReleased()).isTrue();
        return heard.get(heard.size() - 1);
    }

    @Test
    void a_slow_stop_is_reported_but_not_interrupted_and_releases_the_key_when_it_ends() {
        Singleton singleton = run(ChildSpec.component("orders", () -> {}, this::slowStop));
        stepDown(singleton);
        time.advance(ofSeconds(25));
        assertThat(singleton.state()).isEqualTo(State.STOPPING);

        time.advance(ofSeconds(1));

        assertThat(singleton.state()).isEqualTo(State.STUCK);
        assertThat(singleton.term().orElseThrow().isKilled()).isFalse();
        assertThat(finishWork().cause()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_failed_start_is_stopped_and_its_key_is_released_even_if_that_stop_throws(boolean stopThrows) {
        node.start(ChildSpec.component("orders", this::fail, () -> {
            slowStop();
            if (stopThrows) {
                throw new IllegalStateException("not started");
            }
        }));
        time.runUntil(() -> calls.contains("stop"));

        Transition end = finishWork();

        assertThat(end.reason()).isEqualTo(Reason.START_FAILED);
        assertThat(end.cause()).contains(failure);
    }

    @Test
    void a_start_that_is_called_off_is_stopped_after_it_has_returned() {
        Singleton singleton = node.start(ChildSpec.component(
                "orders",
                () -> {
                    calls.add("start");
                    Stage.deaf(workEnds);
                    calls.add("started");
                },
                this::slowStop));
        time.runUntil(() -> calls.contains("start"));
        singleton.stepDown(ofMinutes(30));
        time.advance(ofMinutes(1));

        finishWork();

        assertThat(calls).containsExactly("start", "started", "stop");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_dead_component_keeps_its_key_until_it_is_stopped_and_is_then_made_anew(boolean checkThrows) {
        Singleton singleton = run(ChildSpec.component("orders", () -> {
            calls.add("make");
            return ManagedComponent.of(() -> {}, this::slowStop, () -> {
                if (checkThrows) {
                    fail();
                }
                return false;
            });
        }));

        time.advance(ofSeconds(1));

        time.runUntil(() -> singleton.state() == State.STOPPING);
        Transition end = finishWork();
        assertThat(end.reason()).isEqualTo(Reason.FAILED);
        assertThat(failure.equals(end.cause().orElseThrow())).isEqualTo(checkThrows);
        time.advance(singleton.standingAside().orElseThrow());
        time.runUntil(singleton::isRunning);
        assertThat(calls).containsExactly("make", "stop", "make");
    }

    @Test
    @SuppressWarnings("ThreadPriorityCheck") // the check must stay runnable while it waits
    void a_check_that_is_slower_than_the_clock_of_a_test_kills_no_component() {
        long aMinuteLater = time.nanos() + ofSeconds(61).toNanos();
        Thread test = Thread.currentThread();
        Singleton singleton = run(ChildSpec.component("orders", () -> {}, this::slowStop, () -> {
            while (workEnds.getCount() > 0
                    && (time.nanos() < aMinuteLater || test.getState() != Thread.State.TIMED_WAITING)) {
                Thread.yield();
            }
            return true;
        }));

        time.advance(ofMinutes(5));

        assertThat(singleton.state()).isEqualTo(State.RUNNING);
    }

    @Test
    @Tag("thorough")
    void a_check_that_hangs_is_not_repeated_and_counts_as_a_death_after_a_minute() {
        Singleton singleton = run(ChildSpec.component("orders", () -> {}, this::slowStop, () -> {
            calls.add("check");
            workEnds.await();
            return true;
        }));
        time.advance(ofSeconds(60));
        time.runUntil(() -> calls.contains("check"));
        assertThat(singleton.state()).isEqualTo(State.RUNNING);

        time.advance(ofSeconds(1));

        assertThat(finishWork().reason()).isEqualTo(Reason.FAILED);
        assertThat(calls).containsExactly("check", "stop");
    }

    @Test
    void only_the_start_has_a_term_so_that_the_stop_gets_connections_after_a_loss() throws InterruptedException {
        Task note = () -> calls.add(Term.current().isPresent() ? "term" : "none");
        try (Highlander real =
                Highlander.with(FakeLocks.withoutLease(Time.system()).automatic())) {
            assertThat(real.start(ChildSpec.component("orders", note, note)).awaitRunning(ofMinutes(2)))
                    .isTrue();
        }

        assertThat(calls).containsExactly("term", "none");
    }

    @Test
    void a_stop_that_throws_keeps_the_key_and_the_status_names_the_cause() {
        OpenSingleton singleton = run(ChildSpec.component("orders", () -> {}, this::fail));

        singleton.stepDown(ofMinutes(1));

        assertStuck(singleton, IOException.class);
    }

    @Test
    void the_status_says_that_the_stop_of_a_service_was_interrupted() {
        OpenSingleton singleton = run(ChildSpec.service("orders", () -> this::slowStop));

        stepDown(singleton);

        assertStuck(singleton, InterruptedException.class);
    }

    @Test
    void the_status_says_that_a_check_of_life_has_failed() {
        OpenSingleton singleton = run(ChildSpec.component("orders", () -> {}, () -> {}, () -> false));

        time.advance(ofSeconds(1));

        time.runUntil(() -> singleton.hints().trouble().isPresent());
        assertThat(singleton.hints().trouble().orElseThrow().text())
                .contains("check returned false")
                .doesNotContain("Exception");
    }

    private void assertStuck(OpenSingleton singleton, Class<?> cause) {
        time.advance(ofMinutes(1));
        time.runUntil(
                () -> singleton.hints().trouble().map(Trouble::text).orElse("").contains(cause.getName()));
        assertThat(singleton.hints().trouble().orElseThrow().text()).doesNotContain(failure.getMessage());
        assertThat(singleton.state()).isEqualTo(State.STUCK);
        assertThat(isReleased()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # child, steps down, shuts down, seconds until the kill
            service,  true,  false, 25
            service,  false, true,  5
            service,  true,  true,  5
            declared, true,  false, 5
            task,     true,  false, 5
            """)
    void only_a_service_without_a_grace_gets_more_time_for_a_handover(
            String kind, boolean stepsDown, boolean shutsDown, int seconds) {
        ChildSpec service = ChildSpec.service("orders", () -> () -> Stage.deaf(workEnds));
        OpenSingleton singleton = run(
                switch (kind) {
                    case "service" -> service;
                    case "declared" -> service.shutdown(Shutdown.grace(ofSeconds(5)));
                    default -> ChildSpec.task("orders", () -> Stage.deaf(workEnds));
                });
        Term term = singleton.term().orElseThrow();

        if (stepsDown) {
            singleton.stepDown(ofMinutes(1));
            time.runUntilIdle();
        }
        if (shutsDown) {
            singleton.beginToClose();
        }

        time.advance(ofSeconds(seconds).minusMillis(1));
        assertThat(term.isKilled()).isFalse();
        time.advance(ofMillis(1));
        assertThat(term.isKilled()).isTrue();
    }
}
