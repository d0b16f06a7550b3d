package dev.highlander;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.request.Trouble;
import dev.highlander.supervisor.Backoff;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.supervisor.SupervisorSpec;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeepRestartingTest {
    private final Stage stage = Stage.simple();
    private final Stage.Puppets healthy = stage.puppets();
    private final Stage.Puppets failing = stage.puppets();
    private OpenSingleton singleton;

    @AfterEach
    void stopAll() {
        singleton.beginToClose();
        stage.time.runUntilIdle();
        failing.all.forEach(each -> each.end(Exit.stopped()));
        healthy.all.forEach(each -> each.end(Exit.stopped()));
    }

    private SupervisorSpec healthyBeside(int failingChildren) {
        Stream<ChildSpec> others =
                IntStream.range(0, failingChildren).mapToObj(i -> ChildSpec.of("loop-" + i, failing));
        return Supervisor.oneForOne(
                Stream.concat(Stream.of(healthy.spec()), others).toArray(ChildSpec[]::new));
    }

    private void run(SupervisorSpec tree) {
        singleton = (OpenSingleton) stage.run(ChildSpec.tree("mail", tree));
    }

    /** Returns how many children were running. */
    private int failAll() {
        List<Stage.Puppet> running = List.copyOf(failing.all);
        failing.all.clear();
        running.forEach(each -> each.end(Stage.failed("The partner is away.")));
        return running.size();
    }

    @Test
    @Tag("slow")
    void forty_nine_children_fail_for_an_hour_and_never_stop_the_healthy_one() {
        run(healthyBeside(49).keepRestarting());

        int failures = 0;
        for (int second = 0; second < ofHours(1).toSeconds(); second++) {
            failures += failAll();
            stage.time.advance(ofSeconds(1));
        }

        assertThat(failures).as("with waits of 30 to 60 s").isBetween(49 * 60, 49 * 130);
        assertThat(healthy.all).hasSize(1);
        assertThat(healthy.last().asked).isEmpty();
        assertThat(singleton.hints().trouble().map(Trouble::kind)).contains(Trouble.Kind.CHILD_KEEPS_FAILING);
    }

    @Test
    void keep_restarting_replaces_an_earlier_limit_but_not_an_earlier_backoff() {
        run(healthyBeside(1)
                .maxRestarts(0, ofMinutes(1))
                .backoff(new Backoff(ofMillis(10), ofMillis(10)))
                .keepRestarting());

        failAll();
        assertThat(failing.all).isEmpty();
        stage.time.advance(ofMillis(10));

        assertThat(failing.all).hasSize(1);
    }

    @Test
    void a_later_limit_replaces_it_together_with_its_backoff() {
        run(healthyBeside(1).keepRestarting().maxRestarts(1, ofMinutes(1)));

        failAll();
        assertThat(healthy.last().asked).isEmpty();
        failAll();

        assertThat(healthy.last().asked).isNotEmpty();
    }

    @Test
    void a_failed_first_start_still_fails_the_tree() {
        ChildSpec broken = ChildSpec.of("broken", () -> {
            throw new IllegalStateException("The partner is away.");
        });
        stage.locks.automatic();

        singleton = (OpenSingleton) stage.start(ChildSpec.tree(
                "mail", Supervisor.oneForOne(healthy.spec(), broken).keepRestarting()));

        assertThat(healthy.last().asked).isNotEmpty();
    }
}
