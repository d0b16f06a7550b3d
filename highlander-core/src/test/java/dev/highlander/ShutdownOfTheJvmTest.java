package dev.highlander;

import static dev.highlander.supervisor.Supervisor.oneForOne;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ScriptedLocks.ScriptedHold;
import dev.highlander.internal.node.OpenSingletons;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.supervisor.SupervisorSpec;
import dev.highlander.testlog.BusyCommonPool;
import dev.highlander.time.Time;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is closed when the JVM is told to end, and in which order. */
@Tag("slow")
class ShutdownOfTheJvmTest {
    private final List<String> told = Collections.synchronizedList(new ArrayList<>());
    private final CountDownLatch never = new CountDownLatch(1);

    /** What is run in a JVM of its own. */
    static final class Application {
        private Application() {}

        public static void main(String[] args) throws InterruptedException {
            teller("first").start();
            teller("second").withoutShutdownHook().start();
            teller("third").start().close();
            teller("fourth").start();
            System.exit(0);
        }

        private static SupervisorSpec teller(String id) {
            return oneForOne(
                    ChildSpec.service(id + " a", () -> () -> System.out.println("-" + id + " a")),
                    ChildSpec.service(id + " b", () -> () -> System.out.println("-" + id + " b")));
        }
    }

    /** Ends while its task ignores interrupts. */
    static final class WithStuckTask {
        private WithStuckTask() {}

        public static void main(String[] args) throws InterruptedException {
            Semaphore began = new Semaphore(0);
            Highlander.connect(args[0])
                    .start(ChildSpec.task("relay", () -> {
                                began.release();
                                new Semaphore(0).acquireUninterruptibly();
                            })
                            .shutdown(Shutdown.kill()));
            began.acquire();
            System.exit(0);
        }
    }

    /** The command that runs it in a JVM of its own. */
    static List<String> java(Class<?> main) throws URISyntaxException {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                whereIs(Supervisor.class) + System.getProperty("path.separator") + whereIs(ShutdownOfTheJvmTest.class),
                main.getName());
    }

    private static Path whereIs(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    @Test
    @Tag("thorough")
    void supervisors_are_closed_in_reverse_unless_they_are_not_to_be() throws Exception {
        Process jvm = new ProcessBuilder(java(Application.class))
                .redirectErrorStream(true)
                .start();
        String said = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(jvm.waitFor(120, SECONDS)).isTrue();
        assertThat(said.lines())
                .containsExactly("-third b", "-third a", "-fourth b", "-fourth a", "-first b", "-first a");
    }

    @Test
    @Tag("thorough")
    void a_stuck_child_is_reported_once_although_the_log_is_closed(@TempDir Path directory) throws Exception {
        List<String> command = new ArrayList<>(java(WithStuckTask.class));
        command.add(directory.toUri().toString());
        Process jvm = new ProcessBuilder(command).redirectErrorStream(true).start();

        assertThat(new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("highlander: relay: ")
                .containsOnlyOnce("ignored its kill");
    }

    /** Its service stops only when the JDK has closed its log, and a slow listener delays the report. The arguments are log levels. */
    static final class WithConsole {
        private WithConsole() {}

        public static void main(String[] args) throws InterruptedException {
            Logger root = Logger.getLogger("");
            root.getHandlers()[0].setLevel(Level.parse(args[0]));
            root.setLevel(Level.parse(args[1]));
            CountDownLatch logged = new CountDownLatch(1);
            CountDownLatch closed = new CountDownLatch(1);
            root.addHandler(new StreamHandler() {
                @Override
                public synchronized void close() {
                    closed.countDown();
                }
            });
            ScriptedLocks locks = new ScriptedLocks(Time.system());
            Semaphore locksClosed = new Semaphore(0);
            locks.whenClosed = locksClosed::release;
            Highlander.with(locks)
                    .start(ChildSpec.service("relay", () -> closed::await))
                    .listen(change -> {
                        if (change.to() == State.RUNNING) {
                            logged.countDown();
                        } else if (change.to() == State.STOPPING) {
                            locksClosed.acquireUninterruptibly();
                            LockSupport.parkNanos(200_000_000L);
                        }
                    });
            locks.grantTo(locks.nextClaim());
            logged.await();
            System.exit(0);
        }
    }

    @ParameterizedTest
    @CsvSource({"INFO, INFO, 1", "WARNING, INFO, 0", "INFO, WARNING, 0"})
    @Tag("thorough")
    void the_stop_is_reported_after_the_log_is_closed_if_the_console_has_shown_the_start(
            String ofConsole, String ofLogger, int lines) throws Exception {
        List<String> command = new ArrayList<>(java(WithConsole.class));
        command.addAll(List.of(ofConsole, ofLogger));
        Process jvm = new ProcessBuilder(command).redirectErrorStream(true).start();

        assertThat(new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines())
                .filteredOn(line -> line.contains("relay: stopped"))
                .hasSize(lines);
        assertThat(jvm.waitFor()).isZero();
    }

    @RepeatedTest(50) // whoever is told of an end first differs from run to run
    void singletons_in_a_supervisor_are_closed_with_it_and_their_locks_after_that() throws Exception {
        ScriptedLocks locks = new ScriptedLocks(Time.system());
        Highlander highlander = Highlander.with(locks);
        CountDownLatch runs = new CountDownLatch(1);
        try (Supervisor app = oneForOne(highlander.wrap(ChildSpec.task("relay", () -> {
                    runs.countDown();
                    never.await();
                })))
                .start()) {
            ScriptedHold hold = locks.grantTo(locks.nextClaim());
            locks.whenClosed = () -> told.add("closed when released: " + hold.isReleased());
            assertThat(runs.await(120, SECONDS)).isTrue();

            OpenSingletons.closeAll(); // as the hook does

            assertThat(told).containsExactly("closed when released: true");
            assertThat(app.ended().toCompletableFuture().get(120, SECONDS)).isNotNull();
        }
    }

    @Test
    void locks_of_what_somebody_else_closes_stay_open() throws Exception {
        ScriptedLocks locks = new ScriptedLocks(Time.system());
        locks.whenClosed = () -> told.add("closed");
        Highlander highlander = Highlander.with(locks);
        try (Supervisor app = oneForOne(highlander.wrap(ChildSpec.task("relay", never::await)))
                .withoutShutdownHook()
                .start()) {
            OpenSingletons.closeAll();
            assertThat(told).isEmpty();
            assertThat(app.countChildren().active()).isEqualTo(1);
        }
    }

    /** Its child waits in {@link System#exit} for the shutdown hook, so the hook must not wait for the child. */
    static final class ExitingChild {
        private ExitingChild() {}

        public static void main(String[] args) throws Exception {
            var _ = new BusyCommonPool();
            CountDownLatch ready = new CountDownLatch(1);
            ChildSpec task = ChildSpec.task("relay", () -> {
                ready.await();
                System.exit(7);
            });
            ChildSpec service = ChildSpec.service("relay", () -> {
                ready.await();
                System.exit(7);
                return () -> {};
            });
            ScriptedLocks locks = new ScriptedLocks(Time.system());
            Highlander.with(locks).start(args[0].equals("task") ? task : service);
            ScriptedHold hold = locks.grantTo(locks.nextClaim());
            locks.whenClosed = () -> System.out.println("released: " + hold.isReleased());
            ready.countDown();
            Thread.currentThread().join();
        }
    }

    @Test
    @Tag("thorough")
    void a_task_may_end_its_jvm_and_its_key_is_released() throws Exception {
        exits(ExitingChild.class, "task", true);
    }

    @Test
    @Tag("thorough")
    void the_start_of_a_service_may_end_its_jvm_and_its_key_is_released() throws Exception {
        exits(ExitingChild.class, "service", true);
    }

    /** Its service has no limit for its stop, so the shutdown hook would wait for ever for a call that never returns. */
    static final class ExitingStop {
        private ExitingStop() {}

        public static void main(String[] args) throws Exception {
            var _ = new BusyCommonPool();
            ScriptedLocks locks = new ScriptedLocks(Time.system());
            Singleton singleton = Highlander.with(locks)
                    .start(ChildSpec.service("relay", () -> () -> System.exit(7))
                            .shutdown(Shutdown.forEver()));
            var claimant = locks.nextClaim();
            ScriptedHold hold = locks.grantTo(claimant);
            locks.whenClosed = () -> System.out.println("released: " + hold.isReleased());
            singleton.awaitRunning(Duration.ofMinutes(2));
            if (args[0].equals("loss")) {
                claimant.lost(hold, Loss.DISCONNECTED);
            } else {
                singleton.stepDown(Duration.ofMinutes(1));
            }
            Thread.currentThread().join();
        }
    }

    @Test
    @Tag("thorough")
    void a_stop_that_ends_its_jvm_keeps_the_key_because_the_work_goes_on_during_the_hooks() throws Exception {
        exits(ExitingStop.class, "step-down", false);
        exits(ExitingStop.class, "loss", false);
    }

    private static void exits(Class<?> main, String argument, boolean isReleased) throws Exception {
        List<String> command = new ArrayList<>(java(main));
        command.add(argument);
        Process jvm = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(jvm.waitFor(120, SECONDS)).isTrue();
        assertThat(said).contains("released: " + isReleased);
        assertThat(jvm.exitValue()).isEqualTo(7);
    }
}
