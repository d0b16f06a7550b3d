package dev.highlander;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ScriptedLocks.ScriptedHold;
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
        /** Prints the ids of a shell, a child without its environment, and a grandchild whose parent has ended. */
        private static final String FAMILY =
                "echo $$; env -i sleep 1000 & echo $!; echo $(sleep 1000 >&2 & echo $!); wait";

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

    /** A halt waits only 500 ms for the list of processes, which a busy machine can miss. So the test has three tries. */
    @Test
    void a_halt_kills_the_commands_of_other_keys_and_supervisors_with_their_descendants() throws Exception {
        for (int tries = 1; !haltLeavesNothing(); tries++) {
            assertThat(tries).as("halts that left a process behind").isLessThan(3);
        }
    }

    private static boolean haltLeavesNothing() throws Exception {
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
            return cat.waitFor(10, SECONDS);
        } finally {
            pipeline.forEach(Process::destroyForcibly);
            started.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
