package dev.highlander;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ScriptedLocks.ScriptedHold;
import dev.highlander.internal.singleton.JvmHalt;
import dev.highlander.internal.thread.ThreadDump;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.time.Time;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.logging.LogManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A halt may cut its dump short, so the stuck thread has to come first. */
@Tag("thorough")
class ThreadDumpTest {
    /** Loses the key of a stuck child. It leaves out the halt itself, which on a busy machine might come before the dump. */
    static final class Application implements JvmHalt {
        private static final Semaphore BEGAN = new Semaphore(0);

        public static void main(String[] args) throws Exception {
            System.setProperty("jdk.virtualThreadScheduler.parallelism", "1");
            LogManager.getLogManager().reset();
            ScriptedLocks locks = new ScriptedLocks(Time.system());
            Highlander highlander = Highlander.with(locks).halt(new Application());
            ChildSpec child = args[0].equals("job")
                    ? highlander.jobs("relay", JobSpec.of("send", Schedule.oncePerTerm(), run -> waitForPartner()))
                    : ChildSpec.tree(
                            "relay", Supervisor.oneForOne(ChildSpec.task("send", Application::waitForPartner)));
            if (args[0].equals("starved")) {
                child = ChildSpec.task("relay", Application::waitForPartner);
            }
            highlander.start(
                    args[1].equals("virtual") ? child.threads(Thread.ofVirtual().factory()) : child);
            Claimant claimant = locks.nextClaim();
            ScriptedHold hold = locks.grantTo(claimant);
            BEGAN.acquire();
            if (args[0].equals("starved")) {
                Thread.startVirtualThread(Application::occupyCarrier);
                BEGAN.acquire();
            }
            hold.deadBy = Time.system().nanos() + (args[0].equals("starved") ? 3_000_000_000L : 0);
            claimant.lost(hold, Loss.DISCONNECTED);
            Thread.currentThread().join();
        }

        private static void occupyCarrier() {
            BEGAN.release();
            while (true) {
                Thread.onSpinWait();
            }
        }

        private static void waitForPartner() {
            BEGAN.release();
            new Semaphore(0).acquireUninterruptibly();
        }

        @Override
        public Consumer<String> prepare(Predicate<Thread> isStuck) {
            return JvmHalt.real().prepare(isStuck);
        }

        @Override
        public void now() {}
    }

    @ParameterizedTest
    @CsvSource({"tree, platform", "job, platform", "tree, virtual", "job, virtual", "starved, virtual"})
    void the_stuck_thread_comes_first_and_the_others_follow(String child, String threads) throws Exception {
        List<String> command = new ArrayList<>(ShutdownOfTheJvmTest.java(Application.class));
        command.addAll(List.of(child, threads));
        Process jvm = new ProcessBuilder(command).start();
        try (BufferedReader errors = jvm.errorReader()) {
            List<String> beforeMain = errors.lines()
                    .takeWhile(line -> !line.startsWith("\"main\""))
                    .toList();

            assertThat(beforeMain.stream()
                            .dropWhile(line -> !line.startsWith("\""))
                            .skip(1)
                            .takeWhile(line -> !line.startsWith("\"")))
                    .anyMatch(frame -> frame.contains("waitForPartner"));
            if (child.equals("starved")) {
                assertThat(beforeMain).anyMatch(line -> line.contains("gets no carrier"));
            }
        } finally {
            jvm.destroyForcibly();
        }
    }

    @Test
    void a_collected_stack_is_printed_before_any_thread_is_examined_again() {
        Thread stuck = Thread.currentThread();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<String> printedAtEachLook = new ArrayList<>();
        ThreadDump dump = new ThreadDump(thread -> {
            printedAtEachLook.add(out.toString(UTF_8));
            return thread.equals(stuck);
        });
        dump.collect();
        printedAtEachLook.clear();

        dump.print(new PrintStream(out, false, UTF_8));

        assertThat(printedAtEachLook.get(0)).contains("(stuck)", "ThreadDump.collect");
        assertThat(out.toString(UTF_8)).as("the thread has moved on").contains("ThreadDump.print");
    }
}
