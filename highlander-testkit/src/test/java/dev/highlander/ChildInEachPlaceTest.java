package dev.highlander;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.request.Trouble;
import dev.highlander.supervisor.Backoff;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Service;
import dev.highlander.supervisor.StopReason;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.testkit.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A child has the same graces and reports wherever it stands. The children here never stop, so that each deadline shows. */
@Tag("slow")
class ChildInEachPlaceTest {
    enum Kind {
        TASK,
        SERVICE,
        COMPONENT
    }

    enum Place {
        ALONE,
        WRAPPED,
        TREE,
        NESTED_TREE,
        TREE_FROM_TERM
    }

    enum Event {
        STEP_DOWN,
        CLOSE,
        CLOSE_IN_STEP_DOWN,
        LOST_KEY,
        FAILURE
    }

    /** The times are milliseconds after the event. A term that ends aborts the calls on its connections. */
    private static final Map<String, String> ALONE = Map.ofEntries(
            Map.entry("TASK STEP_DOWN", "interrupted [0, 5000], reported 6000, halted [], term ended"),
            Map.entry("TASK CLOSE", "interrupted [0, 5000], reported 6000, halted [], term ended"),
            Map.entry("TASK CLOSE_IN_STEP_DOWN", "interrupted [0, 5000], reported 6000, halted [], term ended"),
            Map.entry("TASK LOST_KEY", "interrupted [0, 2400], reported 3000, halted [3000], term ended"),
            Map.entry("TASK FAILURE", "a warning, then a problem"),
            Map.entry("SERVICE STEP_DOWN", "interrupted [25000], reported 26000, halted [], term ended"),
            Map.entry("SERVICE CLOSE", "interrupted [5000], reported 6000, halted [], term ended"),
            Map.entry("SERVICE CLOSE_IN_STEP_DOWN", "interrupted [5000], reported 6000, halted [], term ended"),
            Map.entry("SERVICE LOST_KEY", "interrupted [2400], reported 3000, halted [3000], term ended"),
            Map.entry("SERVICE FAILURE", "a warning, then a problem"),
            Map.entry("COMPONENT STEP_DOWN", "interrupted [], reported 26000, halted []"),
            Map.entry("COMPONENT CLOSE", "interrupted [], reported 26000, halted []"),
            Map.entry("COMPONENT CLOSE_IN_STEP_DOWN", "interrupted [], reported 26000, halted []"),
            Map.entry("COMPONENT LOST_KEY", "interrupted [], reported 41000, halted [43000], term ended"),
            Map.entry("COMPONENT FAILURE", "a warning, then a problem"));

    /** Without an outage grace, each supervisor keeps a fifth of its time for the kill to take effect. */
    private static final Map<String, String> EXCEPTIONS = Map.of(
            "TASK LOST_KEY TREE", "interrupted [0, 1920], reported 3000, halted [3000], term ended",
            "TASK LOST_KEY TREE_FROM_TERM", "interrupted [0, 1920], reported 3000, halted [3000], term ended",
            "TASK LOST_KEY NESTED_TREE", "interrupted [0, 1536], reported 2000, halted [3000], term ended",
            "SERVICE LOST_KEY TREE", "interrupted [1920], reported 3000, halted [3000], term ended",
            "SERVICE LOST_KEY TREE_FROM_TERM", "interrupted [1920], reported 3000, halted [3000], term ended",
            "SERVICE LOST_KEY NESTED_TREE", "interrupted [1536], reported 2000, halted [3000], term ended");

    private final ReservingStage stage = new ReservingStage();
    private final ManualTime time = stage.time;
    private final CountDownLatch workEnds = new CountDownLatch(1);
    private final List<CompletableFuture<Void>> lives = new CopyOnWriteArrayList<>();
    private final List<Long> interrupts = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private Child root;

    static Stream<Arguments> cases() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Event.values())
                        .flatMap(event -> Stream.of(Place.values()).map(place -> Arguments.of(kind, event, place))));
    }

    @AfterEach
    void stopAll() {
        stage.reconnect();
        close();
        workEnds.countDown();
        lives.forEach(life -> life.complete(null));
        time.runUntil(() -> stage.node.singletons().isEmpty());
    }

    @ParameterizedTest
    @MethodSource("cases")
    void a_child_has_the_graces_and_reports_that_it_has_alone(Kind kind, Event event, Place place) throws Exception {
        start(childOf(kind), place);
        awaitLife(1);

        String seen = event == Event.FAILURE ? failTwice() : stop(event);

        assertThat(seen)
                .isEqualTo(EXCEPTIONS.getOrDefault(kind + " " + event + " " + place, ALONE.get(kind + " " + event)));
        if (place != Place.ALONE && place != Place.WRAPPED) {
            assertThat(trouble().orElseThrow().text()).contains(place == Place.NESTED_TREE ? "inner/orders" : "orders");
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_service_is_not_at_work_from_its_death_until_its_restart(Place place) throws Exception {
        start(childOf(Kind.SERVICE), place);
        awaitLife(1);
        assertThat(isAtWork()).isTrue();

        lives.get(0).completeExceptionally(new IOException());
        time.runUntilIdle();
        assertThat(isAtWork()).as("during its slow stop").isFalse();

        workEnds.countDown();
        awaitLife(2);
        time.runUntil(this::isAtWork);
    }

    @Test
    void a_tree_is_not_at_work_during_the_backoff_of_a_child() {
        stage.node.start(
                ChildSpec.tree("inner", Supervisor.oneForOne(childOf(Kind.TASK)).backoff(Backoff.DEFAULT)));
        awaitLife(1);

        lives.get(0).completeExceptionally(new IOException());
        time.runUntil(() -> trouble().isPresent());
        assertThat(isAtWork()).isFalse();

        awaitLife(2);
        time.runUntil(this::isAtWork);
    }

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("FutureReturnValueIgnored") // the list of lives keeps the future
    void a_component_whose_check_hangs_was_last_at_work_before_that_check(Place place) throws Exception {
        start(
                ChildSpec.component(
                        "orders", this::newLife, () -> {}, () -> lives.get(0).join() == null),
                place);
        awaitLife(1);

        time.advance(ofSeconds(30));

        assertThat(singleton().hints().signOfWork().orElseThrow().age()).isGreaterThanOrEqualTo(ofSeconds(30));
    }

    private boolean isAtWork() {
        return singleton().hints().signOfWork().isPresent();
    }

    private String stop(Event event) {
        Term term = singleton().term().orElseThrow();
        if (event == Event.LOST_KEY) {
            stage.cutOff();
        }
        if (event == Event.STEP_DOWN || event == Event.CLOSE_IN_STEP_DOWN) {
            singleton().stepDown(ofMinutes(10));
            time.runUntilIdle();
        }
        if (event == Event.CLOSE || event == Event.CLOSE_IN_STEP_DOWN) {
            close();
        }
        long from = time.nanos();
        int seconds = 0;
        for (; seconds < 60 && trouble().isEmpty(); seconds++) {
            time.advance(ofSeconds(1));
        }
        time.advance(ofSeconds(60 - seconds));
        assertThat(stage.locks.holds().get(0).isReleased()).isFalse();
        return "interrupted " + millisAfter(from, interrupts) + ", reported " + seconds * 1000 + ", halted "
                + millisAfter(from, stage.halts.at) + (term.isKilled() || !term.isHeld() ? ", term ended" : "");
    }

    private String failTwice() {
        workEnds.countDown();
        List<String> reports = new ArrayList<>();
        for (int life = 1; life <= 2; life++) {
            lives.get(life - 1).completeExceptionally(new IOException("secret"));
            awaitLife(life + 1);
            Trouble trouble = trouble().orElseThrow();
            assertThat(trouble.text()).doesNotContain("secret");
            reports.add(trouble.kind().isGrave() ? "a problem" : "a warning");
        }
        return String.join(", then ", reports);
    }

    /** Turns the clock only while no thread of the child is at work, so that a busy machine uses up no grace. */
    private void awaitLife(int number) {
        time.runUntil(() -> {
            boolean isIdle =
                    threads.stream().allMatch(thread -> !thread.isAlive() || thread.getState() == Thread.State.WAITING);
            if (isIdle) {
                time.advance(ofMillis(50));
            }
            return isIdle
                    && lives.size() == number
                    && stage.node.singletons().stream().anyMatch(Singleton::isRunning);
        });
    }

    private static List<Long> millisAfter(long from, List<Long> times) {
        return times.stream()
                .map(at -> Duration.ofNanos(at - from).toMillis())
                .distinct()
                .toList();
    }

    private OpenSingleton singleton() {
        return (OpenSingleton) stage.node.singletons().get(0);
    }

    private Optional<Trouble> trouble() {
        return singleton().hints().trouble();
    }

    private void close() {
        if (root == null) {
            singleton().beginToClose();
        } else {
            root.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);
        }
        time.runUntilIdle();
    }

    private void start(ChildSpec child, Place place) throws Exception {
        ChildSpec tree = ChildSpec.tree("inner", Supervisor.oneForOne(child));
        switch (place) {
            case ALONE -> stage.node.start(child);
            case WRAPPED -> root = stage.startRoot(Supervisor.oneForOne(stage.node.wrap(child)));
            case TREE -> stage.node.start(tree);
            case NESTED_TREE -> stage.node.start(ChildSpec.tree("outer", Supervisor.oneForOne(tree)));
            case TREE_FROM_TERM -> stage.node.start(stage.node.tree("inner", term -> Supervisor.oneForOne(child)));
        }
    }

    private CompletableFuture<Void> newLife() {
        CompletableFuture<Void> life = new CompletableFuture<>();
        lives.add(life);
        return life;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the list of lives keeps the future
    private ChildSpec childOf(Kind kind) {
        ChildSpec child = switch (kind) {
            case TASK -> ChildSpec.task("orders", () -> newLife().join());
            case SERVICE -> ChildSpec.service("orders", new DeafService());
            case COMPONENT ->
                ChildSpec.component(
                        "orders",
                        this::newLife,
                        workEnds::await,
                        () -> !lives.get(lives.size() - 1).isDone());
        };
        return child.threads(WatchedThread::new);
    }

    private final class DeafService implements Service<CompletableFuture<Void>> {
        @Override
        public CompletableFuture<Void> start() {
            return newLife();
        }

        @Override
        public void stop(CompletableFuture<Void> life, StopReason why) {
            Stage.deaf(workEnds);
        }

        @Override
        public CompletionStage<?> ended(CompletableFuture<Void> life) {
            return life;
        }
    }

    private final class WatchedThread extends Thread {
        WatchedThread(Runnable work) {
            super(work);
            setDaemon(true);
            threads.add(this);
        }

        /** Leaves out the interrupt with which a component's stop ends the thread of its checks. */
        @Override
        public void interrupt() {
            if (!(currentThread() instanceof WatchedThread)) {
                interrupts.add(time.nanos());
            }
            super.interrupt();
        }
    }
}
