package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import dev.highlander.cli.agent.Agents;
import java.io.IOException;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The one guard of an agent, with commands that are hard to kill. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class SharedGuardTest extends Agents {
    private static String job(String key) {
        return key + ":\n  grace: 200ms\n  shell: |\n" + Tree.script().indent(4);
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
