package dev.highlander;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.request.StandstillMessage;
import dev.highlander.internal.request.StandstillMessage.Subject;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobTask;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Messages;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The key {@code billing} has the long job {@code invoices} and the frequent job {@code orders}, on three nodes in virtual time. */
class RunsBeforeAHandoverTest {
    private static final Schedule DAILY = Schedule.fixedRate(ofDays(1)).initialDelay(ofMinutes(1));

    private ManualTime time = ManualTime.create();
    private SharedLocks locks = new SharedLocks(time);
    private Messages operator = locks.open("operator").messages().orElseThrow();
    private final List<Singleton> nodes = new ArrayList<>();

    /** The node of each run of {@code orders}. */
    private final List<String> orders = new CopyOnWriteArrayList<>();

    @AfterEach
    void stopAll() {
        nodes.forEach(each -> ((OpenSingleton) each).beginToClose());
        pass(1);
        time.close();
    }

    private void open(String name, UnaryOperator<ChildSpec> settings, JobSpec first, JobSpec... more) {
        Highlander node = Highlander.with(locks.open(name)).withoutShutdownHook();
        nodes.add(node.start(settings.apply(node.jobs("billing", first, more))));
    }

    private JobSpec ordersEvery(Duration period) {
        return JobSpec.of(
                "orders",
                Schedule.fixedRate(period),
                run -> orders.add(run.term().node()));
    }

    private void duringInvoices(Runnable steps) throws Exception {
        duringInvoices(DAILY, child -> child, steps);
    }

    /** Runs {@code steps} as the task of {@code invoices} on the node {@code a}, so that its run is open while they turn the clock. */
    private void duringInvoices(Schedule schedule, UnaryOperator<ChildSpec> settings, Runnable steps) throws Exception {
        FutureTask<?> once = new FutureTask<>(steps, null);
        for (String name : List.of("a", "b", "c")) {
            open(name, settings, JobSpec.of("invoices", schedule, run -> once.run()), ordersEvery(ofSeconds(2)));
        }
        while (!once.isDone()) {
            pass(1);
        }
        once.get();
        pass(2);
    }

    private Singleton a() {
        return nodes.get(0);
    }

    private void pass(int seconds) {
        time.advance(ofSeconds(seconds));
    }

    private void begin(Standstill.Kind kind, String name) {
        send(RequestText.of(new StandstillMessage.Begin(new Standstill(kind, name, "anna", time.instant(), false))));
    }

    private void undrain() {
        send(RequestText.of(new StandstillMessage.End(new Subject(Standstill.Kind.NODE, "a"), time.instant(), "anna")));
    }

    /** Returns the answers. */
    private List<String> send(String text) {
        List<String> texts = new ArrayList<>();
        var subscription = operator.listen(texts::add);
        operator.send(text);
        pass(1);
        subscription.close();
        return texts;
    }

    /** Asks only the holder, as if the asker had gone long before the key comes free. */
    private void ask(String request) {
        if (request.equals("drain")) {
            begin(Standstill.Kind.NODE, "a");
            return;
        }
        String holder = send("contenders billing").stream()
                .filter(text -> text.contains(" billing has "))
                .findAny()
                .orElseThrow()
                .split(" ", -1)[1];
        String how = request.equals("move") ? "10000 anna c" : "60000 anna";
        assertThat(send("leave " + holder + " billing " + how)).anyMatch(text -> text.matches(".*awaits .*invoices"));
    }

    private List<String> ordersOfAMinute() {
        orders.clear();
        pass(60);
        return orders;
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain", "move", "step-down"})
    void the_run_finishes_while_the_other_job_goes_on(String request) throws Exception {
        duringInvoices(() -> {
            ask(request);
            assertThat(ordersOfAMinute()).hasSize(30).containsOnly("a");
        });

        assertThat(ordersOfAMinute()).hasSize(30).containsOnly(request.equals("move") ? "c" : "b");
        assertThat(a().jobs().get(0).history()).singleElement().matches(run -> run.outcome() == Outcome.SUCCEEDED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain", "move", "step-down"})
    void an_undrain_cancels_the_wait(String request) throws Exception {
        duringInvoices(() -> {
            ask(request);
            undrain();
        });

        assertThat(ordersOfAMinute()).hasSize(30).containsOnly("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pause", "shutdown", "own step-down", "now"})
    void the_grace_begins_at_once_for_a_stop_that_comes_during_the_wait(String stop) throws Exception {
        duringInvoices(() -> {
            ask("drain");
            assertThat(a().state()).isEqualTo(State.RUNNING);
            switch (stop) {
                case "pause" -> begin(Standstill.Kind.KEY, "billing");
                case "shutdown" -> ((OpenSingleton) a()).beginToClose();
                case "own step-down" -> a().stepDown(Duration.ZERO);
                default -> send("agent-hurry a");
            }
            pass(1);
            assertThat(a().state()).isEqualTo(State.STOPPING);
        });
    }

    @Test
    void now_needs_a_drain_of_this_node() throws Exception {
        duringInvoices(() -> {
            ask("move");
            send("agent-hurry a");
            ask("drain");
            send("agent-hurry b");
            assertThat(a().state()).isEqualTo(State.RUNNING);
        });
    }

    @Test
    void a_grace_that_is_set_begins_at_once() throws Exception {
        duringInvoices(DAILY, child -> child.shutdown(Shutdown.grace(ofSeconds(30))), () -> {
            ask("drain");
            assertThat(a().state()).isEqualTo(State.STOPPING);
        });
    }

    @Test
    void the_grace_of_a_run_that_the_successor_begins_anew_begins_at_once() throws Exception {
        duringInvoices(DAILY.anewEachTerm(), child -> child, () -> {
            ask("drain");
            assertThat(a().state()).isEqualTo(State.STOPPING);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ticks_wait_for_a_run_that_began_during_the_wait(boolean isCancelled) {
        time = ManualTime.withThreads();
        locks = new SharedLocks(time);
        operator = locks.open("operator").messages().orElseThrow();
        Blocking invoices = new Blocking();
        Blocking report = new Blocking();
        JobSpec second = JobSpec.of("report", DAILY.initialDelay(ofMinutes(5)), report.task());
        JobSpec third = JobSpec.of(
                "orders",
                Schedule.cron("10 0 * * *", ZoneOffset.UTC),
                run -> orders.add(run.term().node()));
        for (String name : List.of("a", "b")) {
            open(name, child -> child, JobSpec.of("invoices", DAILY, invoices.task()), second, third);
        }
        time.runUntil(() -> a().jobs().stream().allMatch(job -> job.stored()) && isAtRest());
        pass(60);
        time.runUntil(invoices::hasBegun);
        ask("drain");
        pass(240);
        time.runUntil(report::hasBegun);
        invoices.mayEnd.countDown();
        time.runUntil(() -> a().jobs().get(0).lastSuccess().isPresent());
        pass(3600);
        assertThat(orders).isEmpty();

        if (isCancelled) {
            undrain();
        } else {
            report.mayEnd.countDown();
        }

        time.runUntil(() -> {
            time.advance(Duration.ofMillis(5));
            return !orders.isEmpty();
        });
        assertThat(orders).containsExactly(isCancelled ? "a" : "b");
        report.mayEnd.countDown();
    }

    /** Whether the first term has written all its records. */
    private boolean isAtRest() {
        return locks.store.jobRecords().readAll().size() == a().jobs().size();
    }

    private static final class Blocking {
        private final CountDownLatch begun = new CountDownLatch(1);
        final CountDownLatch mayEnd = new CountDownLatch(1);

        JobTask task() {
            return run -> {
                begun.countDown();
                mayEnd.await();
            };
        }

        boolean hasBegun() {
            return begun.getCount() == 0;
        }
    }
}
