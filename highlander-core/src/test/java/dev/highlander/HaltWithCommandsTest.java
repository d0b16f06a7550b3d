package dev.highlander;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ScriptedLocks.ScriptedHold;
import dev.highlander.internal.supervisor.ProcessStart;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.time.Time;
import java.io.BufferedReader;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A halt frees all keys of the JVM, so a command that survived it would run beside its successor for good. */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
class HaltWithCommandsTest {
    /** Runs two commands. When its input ends, a stuck task loses its key with no lease left, as after a thaw. */
    static final class Application {
        /** Prints the ids of a shell, a child without its environment, and a grandchild. */
        private static final String FAMILY =
                "echo $$; env -i sleep 1000 & echo $!; (sleep 1000 & echo $!; wait) & wait";

        private Application() {}

        public static void main(String[] args) throws Exception {
            ScriptedLocks locks = new ScriptedLocks(Time.system());
            Highlander highlander = Highlander.with(locks);
            ChildSpec command = ChildSpec.command("relay", "sh", "-c", "exec 2>&1; " + FAMILY);
            Supervisor.oneForOne(command).start();
            highlander.start(command);
            locks.grantTo(locks.nextClaim());

            Semaphore began = new Semaphore(0);
            highlander.start(ChildSpec.task("stuck", () -> {
                began.release();
                new Semaphore(0).acquireUninterruptibly();
            }));
            Claimant claimant = locks.nextClaim();
            ScriptedHold hold = locks.grantTo(claimant);
            began.acquire();
            System.in.readAllBytes();
            hold.deadBy = Time.system().nanos();
            claimant.lost(hold, Loss.DISCONNECTED);
            Thread.currentThread().join();
        }
    }

    @Test
    void a_halt_kills_the_commands_of_other_keys_and_supervisors_with_their_descendants() throws Exception {
        List<Process> pipeline = ProcessBuilder.startPipeline(List.of(
                new ProcessBuilder(ShutdownOfTheJvmTest.java(Application.class)).redirectError(Redirect.DISCARD),
                new ProcessBuilder("cat")));
        Process jvm = pipeline.get(0);
        Process cat = pipeline.get(1); // ends when no process has the JVM's output open any more
        List<ProcessHandle> started = new ArrayList<>();
        try (BufferedReader ids = cat.inputReader()) {
            while (started.size() < 6) {
                started.add(ProcessHandle.of(Long.parseLong(ids.readLine())).orElseThrow());
            }
            jvm.getOutputStream().close();

            assertThat(jvm.waitFor()).isEqualTo(WhenStuck.EXIT_STATUS);
            assertThat(cat.waitFor(60, SECONDS)).as("all processes have ended").isTrue();
        } finally {
            pipeline.forEach(Process::destroyForcibly);
            started.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void a_descendant_whose_parent_has_ended_is_found_by_its_mark() throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-c", "sh -c 'echo $$; while sleep 1; do :; done' & read line");
        ProcessStart start = ProcessBuilder::start;
        Process parent = start.startOrKill(builder);
        ProcessHandle orphan = ProcessHandle.of(
                        Long.parseLong(parent.inputReader().readLine()))
                .orElseThrow();
        try {
            parent.destroyForcibly().waitFor();
            assertThat(orphan.info().command()).isPresent();

            ProcessStart.killAll(List.of(builder.environment().get(ProcessStart.MARK)));

            assertThat(orphan.info().command()).as("a dead process has none").isEmpty();
        } finally {
            orphan.destroyForcibly();
        }
    }
}
