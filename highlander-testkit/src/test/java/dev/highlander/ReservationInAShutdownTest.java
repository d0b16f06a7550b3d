package dev.highlander;

import static dev.highlander.supervisor.Supervisor.oneForOne;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.StopReason;
import dev.highlander.testkit.ManualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A shutdown gives up reservations at its beginning, while a slow web server still delays the singletons' turn to close. */
class ReservationInAShutdownTest {
    private final ReservingStage stage = new ReservingStage();
    private final ManualTime time = stage.time;
    private final Highlander node = stage.node;
    private final Stage.Puppets work = stage.puppets();
    private final Stage.Puppets servers = stage.puppets();
    private final ChildSpec component = work.spec().outageGrace(ofSeconds(40));
    private final ChildSpec web = ChildSpec.of("web", servers).shutdown(Shutdown.forEver());
    private Child root;

    @AfterEach
    void stopAll() {
        node.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
        time.runUntilIdle();
        servers.all.forEach(each -> each.end(Exit.stopped()));
        work.all.forEach(each -> each.end(Exit.stopped()));
        time.advance(ofMinutes(1));
    }

    private void startBeforeWeb(ChildSpec child) throws Exception {
        root = stage.startRoot(oneForOne(child, web));
        time.advance(ofSeconds(2));
    }

    private void beginShutdown() {
        root.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        time.advance(ofSeconds(1));
    }

    private void assertShutdownOnlyFreesTheKey() {
        assertThat(stage.record().isFree()).isFalse();
        beginShutdown();
        assertThat(stage.record().isFree()).isTrue();
        assertThat(work.last().asked).isEmpty();
    }

    @Test
    void a_wrapped_singleton_frees_its_key_before_its_turn_and_goes_on_working() throws Exception {
        startBeforeWeb(node.wrap(component));
        assertShutdownOnlyFreesTheKey();
    }

    @Test
    void the_shutdown_reaches_a_singleton_in_the_tree_of_another() throws Exception {
        startBeforeWeb(node.wrap(ChildSpec.tree("outer", oneForOne(node.wrap(component)))));
        assertShutdownOnlyFreesTheKey();
    }

    @Test
    void a_singleton_that_this_shutdown_does_not_close_stays_reserved() throws Exception {
        node.start(component);
        startBeforeWeb(node.wrap(ChildSpec.of("other", servers)));

        beginShutdown();

        assertThat(stage.record().isFree()).isFalse();
    }

    @Test
    void a_term_without_its_lock_stays_reserved() throws Exception {
        startBeforeWeb(node.wrap(component));
        stage.cutOff();
        time.advance(ofSeconds(10));
        stage.reconnect();

        beginShutdown();
        time.advance(ofSeconds(10));

        assertThat(stage.record().isFree()).isFalse();
        assertThat(stage.halts.at).isEmpty();
    }

    @Test
    void a_term_that_begins_during_the_shutdown_reserves_nothing_and_does_not_warn() throws Exception {
        startBeforeWeb(node.wrap(component));
        beginShutdown();

        List<String> warnings = JobLines.in("dev.highlander", Level.WARNING, () -> {
            node.singletons().get(0).stepDown(ofSeconds(1));
            time.runUntilIdle();
            work.last().end(Exit.stopped());
            time.advance(ofSeconds(30));
        });

        assertThat(work.all).hasSize(2);
        assertThat(stage.record().isFree()).isTrue();
        assertThat(warnings).isEmpty();
    }

    @Test
    void a_run_that_begins_during_the_shutdown_reserves_nothing_and_does_not_warn() throws Exception {
        List<Boolean> wasFree = new ArrayList<>();
        JobSpec job = JobSpec.of("child", Schedule.fixedDelay(ofMinutes(1)), run -> {
            wasFree.add(stage.record().isFree());
        });
        startBeforeWeb(node.wrap(node.jobs("child", job)));
        beginShutdown();

        List<String> warnings = JobLines.in("dev.highlander", Level.WARNING, () -> time.advance(ofMinutes(1)));

        assertThat(wasFree).containsExactly(false, true);
        assertThat(warnings).isEmpty();
    }
}
