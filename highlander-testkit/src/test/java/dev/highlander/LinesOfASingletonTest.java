package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Restart;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.FakeLocks.FakeHold;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The log tells people who don't know the code why a singleton waits, for how long and for whom. */
@ResourceLock("the log of singletons")
class LinesOfASingletonTest {
    private static final Logger LOG = Logger.getLogger("dev.highlander");

    private final Stage stage = Stage.simpleWithLease();
    private final Stage.Puppets puppets = stage.puppets();
    private final Lines lines = new Lines();

    /** The lines at INFO and above, with a mark where a stack trace follows. */
    private static final class Lines extends Handler {
        private final List<String> texts = new CopyOnWriteArrayList<>();

        @Override
        public void publish(LogRecord line) {
            if (line.getLevel().intValue() >= Level.INFO.intValue()) {
                texts.add(line.getLevel() + " " + line.getMessage() + (line.getThrown() == null ? "" : " + stack"));
            }
        }

        List<String> take() {
            List<String> taken = List.copyOf(texts);
            texts.clear();
            return taken;
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    @BeforeEach
    void record() {
        LOG.addHandler(lines);
    }

    @AfterEach
    void stopRecording() {
        LOG.removeHandler(lines);
    }

    @Test
    void a_first_start_says_why_it_waits_and_how_long() {
        Singleton singleton = stage.start(puppets.spec());
        FakeHold hold = stage.locks.grantUnsettled(Stage.KEY, Duration.ofMillis(12_500));
        stage.time.advance(Duration.ofSeconds(1));
        assertThat(lines.take())
                .containsExactly(
                        "INFO child: starting in 12.5 s, because an earlier copy might still be running until then");

        hold.startable();
        stage.until(singleton, State.RUNNING);
        assertThat(lines.take()).containsExactly("INFO child: running here, with token 1");
    }

    @Test
    void keys_that_wait_together_share_a_line_with_the_shortest_wait() {
        Key other = Key.of("other");
        stage.start(puppets.spec());
        stage.highlander.start(other, puppets.spec());
        stage.time.runUntilIdle();
        stage.locks.grantUnsettled(Stage.KEY, Duration.ofMillis(12_500));
        stage.locks.grantUnsettled(other, Duration.ofSeconds(5));
        stage.time.advance(Duration.ofSeconds(1));

        assertThat(lines.take()).singleElement().asString().startsWith("INFO child, other: starting in at least 5 s,");
    }

    @Test
    void waits_that_keep_ending_with_a_lost_key_are_one_warning_for_all_keys() {
        Key other = Key.of("other");
        stage.start(puppets.spec());
        stage.highlander.start(other, puppets.spec());
        stage.time.runUntilIdle();

        assertThat(warningsOfLostWaits(Stage.KEY, other)).isEmpty();
        assertThat(warningsOfLostWaits(Stage.KEY, other))
                .singleElement()
                .asString()
                .contains("child: ", "CPU", "SQL tables", "proxy");
        assertThat(warningsOfLostWaits(Stage.KEY, other)).isEmpty();
    }

    private List<String> warningsOfLostWaits(Key... keys) {
        List<FakeHold> holds = Stream.of(keys)
                .map(key -> stage.locks.grantUnsettled(key, Duration.ofMillis(12_500)))
                .toList();
        stage.time.advance(Duration.ofSeconds(3));
        holds.forEach(hold -> hold.lose(Loss.EXPIRED));
        stage.time.advance(Duration.ofSeconds(1));
        return lines.take().stream().filter(line -> line.startsWith("WARNING")).toList();
    }

    @Test
    void a_start_without_a_wait_is_one_line() {
        stage.run(puppets.spec());
        stage.time.advance(Duration.ofSeconds(1));
        assertThat(lines.take()).containsExactly("INFO child: running here, with token 1");
    }

    @Test
    void a_standby_names_the_holder_once_the_lock_service_can_be_asked() {
        stage.locks.condition(Condition.connecting());
        stage.locks.giveToOther(Stage.KEY, "web-2:4711");
        stage.start(puppets.spec());
        stage.time.advance(Duration.ofSeconds(5));
        assertThat(lines.take()).isEmpty();

        stage.locks.condition(Condition.ready());
        stage.time.advance(Duration.ofSeconds(1));
        assertThat(lines.take()).containsExactly("INFO child: standing by: web-2:4711 holds the key");

        stage.time.advance(Duration.ofMinutes(5));
        assertThat(lines.take()).as("said once").isEmpty();
    }

    @Test
    void a_standby_of_the_same_name_as_the_holder_says_who_that_can_be() {
        String name = stage.locks.node().name();
        stage.locks.giveToOther(Stage.KEY, name);
        stage.start(puppets.spec());
        stage.time.advance(Duration.ofSeconds(1));
        assertThat(lines.take())
                .singleElement()
                .asString()
                .startsWith("INFO child: standing by: " + name + " holds the key. ")
                .contains("another application context", "another node with the same name", "before an outage");
    }

    @Test
    void a_node_that_has_just_been_granted_the_key_does_not_stand_by_behind_itself() {
        stage.locks.giveToOther(Stage.KEY, stage.locks.node().name()); // a lock service may know of a grant first
        Singleton singleton = stage.start(puppets.spec());
        stage.time.advance(Duration.ofMillis(350));
        stage.locks.freeFromOther(Stage.KEY);
        stage.grantAndRun(singleton);
        stage.time.advance(Duration.ofSeconds(1));
        assertThat(lines.take()).containsExactly("INFO child: running here, with token 1");
    }

    @Test
    void an_outage_is_told_without_a_stack_trace() {
        stage.run(puppets.spec());
        lines.take();
        stage.hold().lose(Loss.DISCONNECTED);
        stage.time.runUntilIdle();
        puppets.last().end(Stage.failed("connection closed"));
        assertThat(lines.take())
                .containsExactly(
                        "INFO child: lost the key, because the lock service is unreachable; stopping until a node gets it again",
                        "INFO child: stopped, with java.lang.IllegalStateException: connection closed");
    }

    @Test
    void a_failure_is_told_with_its_stack_trace_and_with_what_follows() {
        stage.run(puppets.spec().restart(Restart.ON_FAILURE));
        lines.take();
        puppets.last().end(Stage.failed("on purpose"));
        assertThat(lines.take())
                .singleElement()
                .satisfies(
                        line -> assertThat(line)
                                .matches(
                                        "WARNING child: failed\\. This node leaves the key to others for [0-9.]+ s\\. \\+ stack"));
    }

    @Test
    void an_orderly_end_is_told() {
        Singleton singleton = stage.run(puppets.spec());
        lines.take();
        singleton.stepDown(Duration.ofMinutes(1));
        stage.time.runUntilIdle();
        puppets.last().end(Exit.stopped());
        assertThat(lines.take())
                .containsExactly(
                        "INFO child: stopping, because this node was asked to give up the key",
                        "INFO child: stopped. This node leaves the key to others for 1 min.");
    }

    @Test
    void stop_hooks_that_pile_up_get_one_warning() {
        Term term = stage.run(puppets.spec()).term().orElseThrow();
        stage.time.runUntilIdle();
        lines.take();
        for (int i = 0; i < 3000; i++) {
            term.onStop(why -> {}).close();
        }
        assertThat(lines.take()).isEmpty();

        for (int i = 0; i < 3000; i++) {
            term.onStop(why -> {});
        }

        assertThat(lines.take())
                .singleElement()
                .asString()
                .startsWith("WARNING")
                .contains("onStop");
    }

    @Test
    void a_node_that_is_slow_to_notice_its_grant_does_not_stand_by_behind_itself() {
        AtomicBoolean isSlow = new AtomicBoolean();
        FakeLocks locks = FakeLocks.withoutLease(withSlowDecisions(stage.time, isSlow));
        Highlander.with(locks).withoutShutdownHook().start(Stage.KEY, ChildSpec.service("child", () -> () -> {}));
        stage.time.runUntilIdle();

        isSlow.set(true);
        locks.grant(Stage.KEY);
        stage.time.advance(Duration.ofSeconds(10));

        assertThat(lines.take()).containsExactly("INFO child: running here, with token 1");
    }

    /** Delays each event of the decisions thread by a second, as a cold JVM on a busy machine does. */
    private static Time withSlowDecisions(Time time, AtomicBoolean isSlow) {
        return proxy(Time.class, (_, method, arguments) -> {
            Object result = method.invoke(time, arguments);
            if (!(result instanceof Agenda agenda && ((String) arguments[0]).startsWith("highlander "))) {
                return result;
            }
            return proxy(
                    Agenda.class,
                    (any, call, work) -> call.getName().equals("execute") && isSlow.get()
                            ? agenda.at(time.nanos() + 1_000_000_000L, (Runnable) work[0])
                            : call.invoke(agenda, work));
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
