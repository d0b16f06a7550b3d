package dev.highlander;

import static dev.highlander.supervisor.Supervisor.oneForOne;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Supervisor;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The death of a process proves the end of a tree only if it proves the end of each child. */
class TreeAfterAKillTest {
    private static final ChildSpec LOOP = ChildSpec.task("loop", Stage::loop);
    private static final ChildSpec SERVICE = ChildSpec.service("service", () -> () -> {});
    private static final ChildSpec COMPONENT = ChildSpec.component("component", () -> {}, () -> {});
    private static final ChildSpec COMMAND = ChildSpec.command("export", "sleep", "600");

    private final ReservingStage stage = new ReservingStage();
    private final Highlander node = stage.node;

    @AfterEach
    void stopAll() {
        node.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
        stage.time.advance(ofMinutes(1));
    }

    private static ChildSpec nested(ChildSpec... children) {
        return ChildSpec.tree("child", oneForOne(SERVICE, ChildSpec.tree("inner", oneForOne(children))));
    }

    @Test
    void a_tree_of_loops_services_and_components_dies_with_its_process() {
        assertThat(nested(LOOP, COMPONENT).start().diesWithProcess()).isTrue();
    }

    @Test
    void one_child_that_may_outlive_the_process_makes_the_whole_tree_wait() {
        assertThat(List.of(
                        nested(LOOP, COMMAND),
                        nested(LOOP, stage.puppets().spec()),
                        nested(node.wrap(LOOP)),
                        node.tree("child", term -> oneForOne(LOOP))))
                .noneMatch(tree -> tree.start().diesWithProcess());
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, false"})
    @EnabledOnOs(OS.LINUX)
    void a_restart_ends_the_reservation_unless_a_child_has_a_custom_recipe(boolean isCustom, boolean endsByRestart) {
        ChildSpec slow = SERVICE.outageGrace(ofSeconds(40));
        node.start(nested(isCustom ? slow.start(() -> slow.start().start(stage.time)) : slow));
        stage.time.advance(ofSeconds(2));

        assertThat(stage.record().isFree()).isFalse();
        assertThat(stage.record().endsByRestart()).isEqualTo(endsByRestart);
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void a_task_that_starts_commands_itself_gets_one_warning_unless_its_tree_waits(boolean waits, int count)
            throws Exception {
        Stage threaded = Stage.threaded();
        AtomicBoolean isDone = new AtomicBoolean();
        ChildSpec tree = nested(ChildSpec.task("starter", () -> {
            try (Supervisor own = oneForOne(COMMAND).start()) {
                own.add(ChildSpec.command("import", "sleep", "600"));
            }
            isDone.set(true);
            Stage.loop();
        }));
        Singleton singleton = threaded.start(waits ? node.tree("child", term -> oneForOne(tree)) : tree);

        List<String> warnings = JobLines.in("dev.highlander", Level.WARNING, () -> {
            threaded.grantAndRun(singleton);
            threaded.time.runUntil(isDone::get);
            threaded.time.runUntilIdle();
        });

        threaded.close(singleton);
        assertThat(warnings).hasSize(count).allMatch(line -> line.contains("inner/starter"));
    }
}
