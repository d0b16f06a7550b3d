package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import dev.highlander.cli.agent.Agents;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A stop that signals only the first process of a command. {@link GuardDeadlineTest} has the case of a lost key. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class TermToFirstTest extends Agents {
    /** At TERM, it waits for its task, which ends when the file $1 exists. It leaves a helper behind, which ends only at a signal. */
    private static final String WORKER = """
            sleep 1000 &
            until [ -e "$1" ]; do sleep 0.1; done &
            trap 'echo asked; wait $!; echo "task ended with $?"; exit' TERM
            echo working
            wait
            """;

    private void assertFinishesItsTask(Wrapper node, String prefix) throws Exception {
        node.awaitOut(prefix + "working");
        node.signal("TERM");
        node.awaitOut(prefix + "asked");
        Files.createFile(directory.resolve("done"));

        node.await(); // long before the end of the grace, so the helper has got its signal
        assertThat(node.out()).contains(prefix + "task ended with 0");
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTO", "NAMESPACE"})
    void a_worker_finishes_its_task(GuardChoice means) throws Exception {
        Machine.assumeMeans(means);
        String done = directory.resolve("done").toString();

        assertFinishesItsTask(
                highlander(
                        "run",
                        "--key=a",
                        "--term-to=first",
                        "--grace=1h",
                        "--guard-by=" + means,
                        "sh",
                        "-c",
                        WORKER,
                        "sh",
                        done),
                "");
    }

    @Test
    void the_daemon_of_an_agent_finishes_its_task() throws Exception {
        Files.writeString(directory.resolve("worker"), WORKER);
        write("worker: {shell: exec sh DIR/worker DIR/done, restart: always, term-to: first, grace: 1h}");

        assertFinishesItsTask(agent("a"), "worker: ");
    }

    @Test
    void a_child_that_ignores_term_never_meets_the_successor() throws Exception {
        Wrapper first = highlander(
                "run", "--key=a", "--term-to=first", "--grace=1s", "sh", "-c", "sh -c \"$0\" & wait", Tree.script());
        Tree tree = Tree.await(first).isWhole();
        Wrapper second = highlander("run", "--key=a", "sh", "-c", tree.meet());
        second.awaitErr("standing by");

        first.signal("TERM");

        assertThat(second.await()).isZero();
        assertThat(second.out()).containsExactly("done");
    }
}
