package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import dev.highlander.cli.agent.Agents;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The guards of an agent, with commands that are hard to kill. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class SharedGuardTest extends Agents {
    private static String job(String key) {
        return key + ":\n  restart: always\n  grace: 200ms\n  shell: |\n"
                + Tree.script().indent(4);
    }

    private Wrapper agent(GuardChoice means) throws IOException, InterruptedException {
        Machine.assumeMeans(means);
        write(job("one") + job("two"));
        return agent("a", "--guard-by", means.name().toLowerCase(Locale.ROOT));
    }

    @ParameterizedTest
    @EnumSource(names = {"CGROUP", "PORTABLE"})
    void a_stopped_job_dies_alone_and_a_killed_agent_takes_the_others_with_it(GuardChoice means) throws Exception {
        Wrapper agent = agent(means);
        Tree one = Tree.await(agent, "one: ", 1).isWhole();
        Tree two = Tree.await(agent, "two: ", 1).isWhole();

        write(job("two"));
        agent.signal("HUP");
        one.awaitDeath(System.nanoTime());
        assertThat(two.runs()).isTrue();

        agent.kill();
        two.awaitDeath(System.nanoTime());
    }

    @ParameterizedTest
    @EnumSource(names = {"CGROUP", "PORTABLE"})
    void all_jobs_of_a_frozen_agent_are_dead_before_another_node_starts(GuardChoice means) throws Exception {
        usePostgres("8s");
        Wrapper agent = agent(means);
        Tree one = Tree.await(agent, "one: ", 1).isWhole();
        Tree two = Tree.await(agent, "two: ", 1).isWhole();
        Wrapper next = highlander("run", "--key", "one", "--", "sh", "-c", one.meet() + "; " + two.meet());
        next.awaitErr("standing by");

        Wrapper.freeze(agent.pid());

        assertThat(next.await()).isZero();
        assertThat(next.out()).containsExactly("done", "done");
        agent.signal("CONT");
        Tree again = Tree.await(agent, "two: ", 2).isWhole();
        agent.kill();
        again.awaitDeath(System.nanoTime());
    }

    @Test
    void a_reserved_run_survives_the_kill_of_a_daemon_and_keeps_others_from_its_key() throws Exception {
        usePostgres("8s");
        write("""
                daemon: {restart: always, shell: 'echo pid $$; exec sleep 600'}
                plain: {every: 1h, shell: 'echo pid $$; exec sleep 600'}
                backup: {every: 1h, outlast: 10m, shell: 'echo pid $$; until [ -e DIR/go ]; do sleep 1; done'}
                """);
        Wrapper agent = agent("a", "--outlast", "0", "--listen", "127.0.0.1:7000");
        ProcessHandle daemon = processOf(agent.awaitOut("daemon: pid"));
        ProcessHandle plain = processOf(agent.awaitOut("plain: pid"));
        ProcessHandle backup = processOf(agent.awaitOut("backup: pid"));

        Wrapper.freeze(agent.pid());
        eventually(() -> assertThat(List.of(daemon, plain)).noneMatch(SharedGuardTest::runs));
        eventually(() -> {
            assertThat(runs(backup)).isTrue();
            Wrapper byHand = highlander("run", "--key", "backup", "--if-free", "-v", "--", "true");
            assertThat(byHand.await()).isEqualTo(75);
            assertThat(byHand.toString()).contains("reserved"); // at first, the frozen agent still has the lock
        });

        agent.signal("CONT");
        Files.createFile(directory.resolve("go"));
        awaitHistory("backup", "succeeded");
    }

    /** A frozen agent does not collect its dead children, but these have no program any more. */
    private static boolean runs(ProcessHandle process) {
        return process.info().command().isPresent();
    }

    @Test
    void a_killed_guard_is_replaced_and_all_jobs_start_anew_under_it() throws Exception {
        Wrapper agent = agent(GuardChoice.AUTO);
        Tree first = Tree.await(agent, "one: ", 1).isWhole();

        agent.guard().destroyForcibly();

        Tree second = Tree.await(agent, "one: ", 2).isWhole();
        assertThat(first.living()).isEmpty();
        agent.kill();
        second.awaitDeath(System.nanoTime());
    }
}
