package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.request.Trouble.Kind;
import dev.highlander.internal.singleton.report.HangWatch;
import dev.highlander.lock.Condition;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.ManagedComponent;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A singleton reports a connection that its work has kept since before an outage, and goes on running. */
class HangingWorkTest {
    private final ManualTime time = ManualTime.withThreads();
    private final FakeLocks locks = FakeLocks.withoutLease(time).automatic();
    private final Set<String> inUse = new HashSet<>(Set.of("old"));
    private int snapshots;
    private Singleton singleton;

    @BeforeEach
    void start() {
        singleton = Highlander.with(locks)
                .withoutShutdownHook()
                .start(ChildSpec.component("orders", () -> ManagedComponent.of(() -> {}, () -> {})));
        time.runUntil(() -> singleton.state() == State.RUNNING);
        HangWatch.begin(
                ((OpenSingleton) singleton).hints().work(), singleton.term().orElseThrow(), () -> {
                    snapshots++;
                    Set<String> present = Set.copyOf(inUse);
                    return () -> present.stream().anyMatch(inUse::contains);
                });
    }

    @AfterEach
    void stop() {
        close();
        time.close();
    }

    @Test
    void a_connection_is_a_problem_from_a_minute_after_the_outage_until_it_is_given_back() {
        assertThat(kindAfter(600)).isEmpty();

        outage();

        assertThat(kindAfter(59)).isEmpty();
        assertThat(kindAfter(1)).contains(Kind.WORK_HANGS);
        assertThat(singleton.state()).isEqualTo(State.RUNNING);
        inUse.clear();
        assertThat(kindAfter(1)).isEmpty();
    }

    @Test
    void a_later_connection_counts_only_from_the_next_outage() {
        outage();
        inUse.add("new");
        assertThat(kindAfter(60)).contains(Kind.WORK_HANGS);

        outage();

        assertThat(kindAfter(1)).contains(Kind.WORK_HANGS);
        inUse.remove("old");
        assertThat(kindAfter(58)).isEmpty();
        assertThat(kindAfter(1)).contains(Kind.WORK_HANGS);
    }

    @Test
    void the_watch_ends_with_its_singleton() {
        close();

        outage();

        assertThat(snapshots).isZero();
    }

    private void close() {
        ((OpenSingleton) singleton).beginToClose();
        time.runUntil(() -> singleton.state() == State.CLOSED);
    }

    private void outage() {
        locks.condition(Condition.connecting());
        time.advance(Duration.ofSeconds(2));
        locks.condition(Condition.ready());
        time.runUntilIdle();
    }

    private Optional<Kind> kindAfter(int seconds) {
        time.advance(Duration.ofSeconds(seconds));
        return NodeHealth.troubleOf(singleton).map(Trouble::kind);
    }
}
