package dev.highlander;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.job.CommandRun;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.placement.Mobility;
import dev.highlander.internal.placement.PlacementMachine.Stage;
import dev.highlander.internal.request.ClaimsMessage;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.internal.reservation.UnreservedReason;
import dev.highlander.internal.reservation.UnreservedWarning;
import dev.highlander.internal.reservation.WaitTally;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.internal.singleton.hints.AgentJobRecipe;
import dev.highlander.internal.singleton.hints.SameMachineGroup;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobTask;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Reservations on one whole node, in virtual time. Background work stands for a long run, because it needs no thread. */
class ReservedRunTest {
    private static final Key KEY = Key.of("export");
    private static final String ID = Reservation.idOf(KEY);
    private static final Schedule HOURLY = Schedule.fixedRate(Duration.ofHours(1));

    private final ManualTime time = ManualTime.create();
    private final FakeLocks locks = FakeLocks.withLease(time, Lease.DEFAULT).automatic();
    private final ReservingLocks shelf = new ReservingLocks();
    private final Highlander node =
            Highlander.with(shelf.around(locks)).withoutShutdownHook().whenStuck(WhenStuck.REPORT);
    private final Work work = new Work();
    private final List<Duration> reservedAtStart = new ArrayList<>();

    private static final class Work implements Child {
        final CompletableFuture<Exit> ended = new CompletableFuture<>();
        final List<StopReason> stops = new ArrayList<>();
        boolean ignoresKill;

        @Override
        public CompletableFuture<Exit> ended() {
            return ended;
        }

        @Override
        public void stop(StopReason why, long killBy) {
            stops.add(why);
        }

        @Override
        public void kill(StopReason why) {
            if (!ignoresKill) {
                ended.complete(Exit.stopped());
            }
        }
    }

    @AfterEach
    void stopAll() {
        finish();
        node.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
        time.advance(ofMinutes(1));
        assertThat(shelf.isUrgent).isFalse();
    }

    private void run(Run run) {
        reservedAtStart.add(record().length());
        if (reservedAtStart.size() == 1) {
            ((CommandRun) run).leaveInBackground(work);
        }
    }

    private OpenSingleton start(Highlander on, Schedule schedule) {
        Singleton singleton = on.schedule("export", schedule, this::run);
        time.advance(ofSeconds(2));
        return (OpenSingleton) singleton;
    }

    private OpenSingleton startLoop() {
        Singleton singleton = node.start(ChildSpec.of("export", Work::new));
        time.advance(ofSeconds(2));
        return (OpenSingleton) singleton;
    }

    private OpenSingleton singleton(String key) {
        return (OpenSingleton) node.singletons().stream()
                .filter(each -> each.key().equals(Key.of(key)))
                .findAny()
                .orElseThrow();
    }

    private void finish() {
        work.ended.complete(Exit.completed());
        time.runUntilIdle();
    }

    private Reservation record() {
        return Reservation.stored(KEY, shelf.records.getOrDefault(ID, ""));
    }

    private void away(Duration length) {
        shelf.isAway = true;
        locks.cutOff();
        time.advance(length);
    }

    private void outage(Duration length) {
        away(length);
        shelf.isAway = false;
        locks.reconnect();
        time.advance(ofSeconds(1));
    }

    @ParameterizedTest
    @CsvSource({"5", "60", "3600"})
    void a_run_begins_with_a_reservation_of_three_minutes_whatever_its_period(int period) {
        start(node, Schedule.fixedDelay(ofSeconds(period)));

        assertThat(reservedAtStart).containsExactly(ofMinutes(3));
    }

    @Test
    void a_job_counts_as_at_work_while_its_run_goes_on_without_the_lock() {
        OpenSingleton singleton = start(node, Schedule.fixedDelay(ofSeconds(5)));
        assertThat(singleton.hints().signOfWork()).isPresent();

        away(ofMinutes(1));

        assertThat(singleton.state()).isEqualTo(State.RUNNING);
        assertThat(singleton.hints().signOfWork()).isPresent();
    }

    /** The term outlasts the first outage, but not the second. */
    @ParameterizedTest
    @CsvSource({"1", "20"})
    void a_reservation_that_a_failover_has_revived_is_freed_again(int outage) {
        OpenSingleton job = start(node, HOURLY);
        String reserved = record().text();
        finish();

        shelf.records.put(ID, reserved);
        outage(ofSeconds(outage));
        time.advance(ofSeconds(2));

        assertThat(record().isFree()).isTrue();
        assertThat(job.isRunning()).isTrue();
    }

    @Test
    void the_key_of_a_closed_singleton_is_not_read_again() {
        node.start(ChildSpec.of("relay", Work::new));
        OpenSingleton job = start(node, HOURLY);
        finish();
        job.beginToClose();
        time.runUntilIdle();
        shelf.reads.set(0);

        outage(ofSeconds(1));

        assertThat(shelf.reads).hasValue(0);
    }

    @Test
    void the_end_of_a_run_frees_the_key_and_the_term_goes_on() {
        OpenSingleton job = start(node, HOURLY);

        finish();

        assertThat(record().isFree()).isTrue();
        assertThat(job.term().orElseThrow().remaining()).isLessThanOrEqualTo(ofSeconds(10));
        away(ofSeconds(7));
        assertThat(job.state()).isEqualTo(State.STANDBY);
    }

    @Test
    void after_a_long_run_the_lease_alone_ends_the_term_again() {
        OpenSingleton job = start(node, HOURLY);
        time.advance(ofSeconds(30)); // the singleton sets its timer by the longer deadline
        finish();

        away(ofSeconds(7));

        assertThat(job.state()).isEqualTo(State.STANDBY);
    }

    @Test
    void a_task_does_not_begin_if_its_term_ends_between_the_record_and_the_start_of_its_thread() {
        ThreadFactory frozen = task -> {
            locks.holds().get(0).deadBy(time.nanos() - ofMinutes(4).toNanos());
            return new Thread(task);
        };
        Singleton job = node.schedule(JobSpec.of("export", HOURLY, this::run).threads(frozen));

        while (job.jobs().get(0).history().isEmpty()) {
            time.advance(Duration.ofMillis(1));
        }
        time.runUntil(() -> job.jobs().get(0).running().isEmpty());

        assertThat(reservedAtStart).isEmpty();
        assertThat(job.jobs().get(0).history()).extracting(RunRecord::outcome).containsExactly(Outcome.LOST);
    }

    @Test
    void a_term_without_its_lock_ends_when_it_meets_the_record_of_a_later_term() {
        Term term = start(node, Schedule.fixedRate(ofMinutes(1))).term().orElseThrow();
        outage(ofSeconds(20));
        String id = JobRecord.idOf(KEY, "export");
        JobRecord later = JobRecord.blank(KEY, "export").by(99, JobRecord.Ending.OPEN, "");
        String text = new SharedRecord(id, Stamp.above(99, 99, "other"), later.content()).text();
        locks.jobRecords().replace(id, locks.jobRecords().read(List.of(id)).get(id), text);

        time.advance(ofMinutes(1));

        assertThat(term.isHeld()).isFalse();
        assertThat(work.ended).isDone();
    }

    @Test
    void a_run_outlasts_an_outage_and_its_lost_hold_is_released_only_after_its_end() {
        OpenSingleton job = start(node, HOURLY);
        FakeLocks.FakeHold hold = locks.holds().get(0);

        outage(ofMinutes(3));
        time.advance(ofMinutes(20));

        assertThat(work.stops).isEmpty();
        assertThat(job.view().reservation().kind()).isEqualTo(Kind.WITHOUT_LOCK);
        assertThat(hold.isReleased()).isFalse();
        assertThat(shelf.isUrgent).isTrue();

        finish();

        assertThat(hold.isReleased()).isTrue();
        assertThat(record().isFree()).isTrue();
        assertThat(job.term().orElseThrow().token()).isGreaterThan(hold.token());
        assertThat(reservedAtStart).hasSize(1);
    }

    @Test
    void a_node_stays_healthy_in_an_outage_for_as_long_as_its_run_is_reserved() {
        try (NodeHealth health = new NodeHealth(locks, ofSeconds(30))) {
            start(node, HOURLY);
            away(ofMinutes(2));
            assertThat(health.complaint(node.singletons())).isEmpty();
            assertThat(NodeHealth.reservations(node.singletons())).hasSize(1);

            away(ofMinutes(2));
            assertThat(health.complaint(node.singletons())).isPresent();
            assertThat(NodeHealth.reservations(node.singletons())).isEmpty();
        }
    }

    @Test
    void an_unreadable_record_is_a_problem_of_the_health_but_a_wait_is_not() {
        try (NodeHealth health = new NodeHealth(locks, ofSeconds(30))) {
            shelf.records.put(ID, new Reservation(KEY, 7, "other", ofMinutes(3), "", true, 0, 1, "w").text());
            shelf.isAway = true;
            OpenSingleton loop = startLoop();
            assertThat(health.problems(node.singletons()))
                    .singleElement()
                    .asString()
                    .contains("The server is away.");

            shelf.isAway = false;
            time.advance(ofSeconds(2));
            assertThat(health.problems(node.singletons())).isEmpty();
            assertThat(NodeHealth.awaitedBy(loop)).contains("other");
            assertThat(loop.hints().location()).isNull();
        }
    }

    @Test
    void other_ticks_of_the_key_run_while_it_has_no_lock() {
        start(node, Schedule.fixedRate(ofMinutes(1)));
        outage(ofSeconds(20));

        time.advance(ofMinutes(2));

        assertThat(reservedAtStart).hasSize(3);
    }

    /** Lists one job that is due at once, and ten that are due after 40 s. A task that turns the clock keeps its run open meanwhile. */
    private void startList(int limit, JobTask first, JobTask others) {
        node.schedule(JobSpec.listing("export", Duration.ofHours(1), jobs -> {
            jobs.limit(limit);
            jobs.add("first", () -> HOURLY, first);
            for (int row = 0; row < 10; row++) {
                jobs.add("t" + row, () -> HOURLY.initialDelay(ofSeconds(40)), others);
            }
        }));
        time.advance(ofSeconds(2));
        time.advance(ofMinutes(1));
    }

    private void runThroughOutage(Run run) {
        outage(ofSeconds(20));
        time.advance(ofMinutes(1));
    }

    @Test
    void a_list_that_is_always_busy_gets_its_lock_back_before_its_waiting_ticks_begin() {
        List<Long> tokens = new ArrayList<>();

        startList(1, this::runThroughOutage, run -> tokens.add(run.term().token()));

        assertThat(tokens)
                .hasSize(10)
                .allMatch(token -> token > locks.holds().getFirst().token());
    }

    @Test
    void a_listed_run_that_goes_on_without_the_lock_holds_up_no_other() {
        List<Long> tokens = new ArrayList<>();

        startList(2, this::runThroughOutage, run -> tokens.add(run.term().token()));

        assertThat(tokens).hasSize(10).containsOnly(locks.holds().getFirst().token());
    }

    @Test
    void a_run_is_dead_by_the_end_of_its_reservation() {
        start(node, HOURLY);

        away(ofSeconds(189));

        assertThat(work.stops).contains(StopReason.LOST);
        assertThat(work.ended).isDone();
    }

    @Test
    void a_suspend_counts_against_the_reservation() {
        Term term = start(node, HOURLY).term().orElseThrow();
        away(ofSeconds(20));

        time.leap(ofSeconds(171));

        assertThat(term.isHeld()).isFalse();
    }

    @Test
    void a_run_that_ends_in_the_outage_keeps_its_term_until_its_outcome_is_stored() {
        OpenSingleton job = start(node, HOURLY);
        away(ofSeconds(20));

        finish();
        time.advance(ofSeconds(20));
        assertThat(job.state()).isEqualTo(State.RUNNING);
        outage(ZERO);

        assertThat(record().isFree()).isTrue();
    }

    @Test
    void a_retired_job_keeps_its_reservation_and_waits_for_its_outcome_within_its_grace() {
        OpenSingleton job = start(node, HOURLY);
        job.retire();
        time.runUntilIdle();
        away(ofSeconds(8));

        finish();
        time.advance(ofSeconds(15));
        assertThat(job.state()).isEqualTo(State.STOPPING);
        outage(ZERO);

        assertThat(job.state()).isEqualTo(State.CLOSED);
        assertThat(record().isFree()).isTrue();
    }

    @Test
    void the_guard_gets_the_deadline_of_a_run_that_has_to_stop() {
        List<Duration> told = new ArrayList<>();
        Reserver.of(start(node, HOURLY).term().orElseThrow()).beforeFreeing(told::add);
        away(ofSeconds(20));
        shelf.unmarked = List.of("old");

        outage(ZERO);

        assertThat(told).containsExactly(ofSeconds(4));
    }

    @Test
    void with_an_outlast_of_zero_nothing_is_reserved() {
        start(node.outlast(ZERO), HOURLY);
        time.advance(ofMinutes(1));

        away(ofSeconds(7));

        assertThat(work.stops).contains(StopReason.LOST);
        assertThat(shelf.records).isEmpty();
    }

    @Test
    void without_stored_records_nothing_is_reserved() {
        locks.storeJobRecords(false);
        start(node, HOURLY);

        time.advance(ofMinutes(1));

        assertThat(reservedAtStart).containsExactly(ZERO);
        assertThat(shelf.records).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"-1", "9", "86401"})
    void an_outlast_is_between_the_lease_and_a_day(int seconds) {
        assertThatIllegalArgumentException().isThrownBy(() -> node.outlast(ofSeconds(seconds)));
    }

    @Test
    void beside_an_unmarked_node_a_run_begins_unreserved_and_reserves_once_that_node_has_left() {
        shelf.unmarked = List.of("old");
        OpenSingleton job = start(node, HOURLY);
        assertThat(reservedAtStart).containsExactly(ZERO);
        assertThat(job.view().reservation().detail()).isEqualTo("old");

        shelf.unmarked = List.of();
        time.advance(ofSeconds(2));

        assertThat(record().isFree()).isFalse();
    }

    @Test
    void an_unmarked_node_ends_the_reservation_and_the_guard_hears_of_it_first() {
        Term term = start(node, HOURLY).term().orElseThrow();
        List<Boolean> wasReserved = new ArrayList<>();
        Reserver.of(term).beforeFreeing(left -> wasReserved.add(!record().isFree() && left.toSeconds() <= 10));

        shelf.unmarked = List.of("old");
        time.advance(ofSeconds(2));

        assertThat(wasReserved).containsExactly(true);
        assertThat(record().isFree()).isTrue();
        assertThat(work.stops).isEmpty();
    }

    @Test
    void without_the_lock_an_unmarked_node_stops_the_run_with_the_usual_time() {
        start(node, HOURLY);
        away(ofSeconds(20));
        shelf.unmarked = List.of("old");

        outage(ZERO);

        assertThat(work.stops).contains(StopReason.LOST);
        assertThat(work.ended).isNotDone();
        assertThat(record().isFree()).isFalse();
        time.advance(ofSeconds(2));
        assertThat(record().isFree()).isTrue();
    }

    @Test
    void a_run_without_its_lock_stops_if_somebody_frees_the_key() {
        start(node, HOURLY);
        locks.lose(KEY, Loss.REVOKED);
        time.advance(ofSeconds(5));
        assertThat(work.stops).isEmpty();

        shelf.records.put(ID, record().freed("operator").text());
        time.advance(ofSeconds(2));

        assertThat(work.stops).contains(StopReason.LOST);
    }

    @Test
    void a_lost_record_is_restored_within_a_lease() {
        start(node, HOURLY);
        time.advance(ofMinutes(1));

        shelf.records.clear();
        time.advance(ofSeconds(10));

        assertThat(record().length()).isEqualTo(ofMinutes(3));
    }

    @Test
    void a_shutdown_frees_the_key_at_the_beginning_of_its_grace() {
        start(node, HOURLY).beginToClose();
        time.runUntilIdle();

        assertThat(work.ended).isNotDone();
        assertThat(record().isFree()).isTrue();
    }

    @Test
    void a_shutdown_without_the_lock_frees_the_key_between_the_end_of_the_run_and_the_close() {
        OpenSingleton job = start(node, HOURLY);
        outage(ofSeconds(20));
        job.beginToClose();
        time.advance(ofSeconds(5));
        assertThat(record().isFree()).isFalse();
        CompletableFuture<Boolean> freeAtClose = job.runner().ended().thenApply(exit -> record().isFree());

        finish();

        assertThat(freeAtClose).isCompletedWithValue(true);
    }

    @Test
    void only_an_outage_that_outlasts_the_lease_is_reported_to_the_run() {
        List<Duration> outages = new ArrayList<>();
        Reserver.of(start(node, HOURLY).term().orElseThrow()).afterOutage(outages::add);

        for (int round = 0; round < 2; round++) {
            outage(ofSeconds(1));
            time.advance(ofSeconds(20));
            assertThat(outages).hasSize(round);
            outage(ofSeconds(20));
            time.advance(ofSeconds(20));
            assertThat(outages).hasSize(round + 1);
        }
    }

    @Test
    void a_node_whose_tables_have_changed_since_its_look_writes_only_that_the_key_is_free() {
        shelf.hasOtherTables = true;
        Singleton singleton = start(node, HOURLY);
        time.advance(ofSeconds(2));
        assertThat(shelf.records).doesNotContainKey(ID);

        ((OpenSingleton) singleton).beginToClose();
        time.advance(ofSeconds(2));
        assertThat(record().isFree()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    @ResourceLock("the log of singletons")
    void the_report_of_a_stuck_child_says_what_would_have_kept_its_key(UnreservedReason why) {
        work.ignoresKill = true;
        locks.storeJobRecords(why != UnreservedReason.NO_RECORDS);
        shelf.stopsOnOutage = why == UnreservedReason.STOP_ON_OUTAGE;
        shelf.refusesWrites = why == UnreservedReason.NOT_STORED;
        shelf.isVolatile = why == UnreservedReason.VOLATILE_STORE;
        shelf.unmarked = why == UnreservedReason.OLDER_NODE ? List.of("old") : List.of();
        Singleton singleton = switch (why) {
            case NO_JOB -> node.start(ChildSpec.of("export", () -> work));
            case UNSUPPORTED ->
                start(Highlander.with(locks).withoutShutdownHook().whenStuck(WhenStuck.REPORT), HOURLY);
            case SWITCHED_OFF -> start(node.outlast(ZERO), HOURLY);
            default -> start(node, HOURLY);
        };
        time.advance(ofSeconds(2));
        switch (why) {
            case SHUTDOWN -> ((OpenSingleton) singleton).beginToClose();
            case ENDED -> {
                outage(ofSeconds(20));
                shelf.records.put(ID, record().freed("operator").text());
            }
            default -> {}
        }
        time.advance(ofSeconds(2));

        assertThat(loggedIn(() -> away(ofMinutes(4))))
                .contains(why.advice(why == UnreservedReason.OLDER_NODE ? "old" : "3 min"));
        ((OpenSingleton) singleton).beginToClose();
    }

    @Test
    @ResourceLock("the log of singletons")
    void a_node_warns_once_that_its_store_may_lose_reservations() {
        shelf.isVolatile = true;

        String log = loggedIn(() -> {
            node.schedule("other", HOURLY, run -> {});
            start(node, Schedule.fixedRate(Duration.ofMillis(100)));
        });

        assertThat(log).containsOnlyOnce(UnreservedReason.VOLATILE_STORE.advice(""));
    }

    @Test
    @ResourceLock("the log of singletons")
    void a_node_warns_once_that_an_unmarked_node_exposes_it_to_a_halt() {
        shelf.unmarked = List.of("old");

        String log = loggedIn(() -> start(node, Schedule.fixedRate(Duration.ofMillis(100))));

        assertThat(log).containsOnlyOnce("halt the JVM").contains(ReservationStatus.FOR_PREVENTERS);
    }

    @Test
    @ResourceLock("the log of singletons")
    void a_node_whose_own_mark_has_changed_advises_no_upgrade() {
        shelf.unmarked = List.of("another", locks.node().name());

        String log = loggedIn(() -> start(node, HOURLY));

        assertThat(log).contains("halt the JVM").doesNotContain("Upgrade");
    }

    @Test
    @ResourceLock("the log of singletons")
    void the_wait_for_a_crashed_run_names_its_node_and_its_time_and_demands_nothing() {
        shelf.records.put(ID, "reservation export 7 dead 180000 - true 0 1 w");

        assertThat(loggedIn(this::startLoop)).contains("dead", "3 min 45 s").doesNotContain("--force");
    }

    @ParameterizedTest
    @ResourceLock("the log of singletons")
    @CsvSource({
        "VOLATILE_STORE, true",
        "OLDER_NODE, true",
        "SWITCHED_OFF, false",
        "STOP_ON_OUTAGE, false",
        "NO_RECORDS, false"
    })
    void between_runs_a_node_tells_why_it_can_not_reserve_unless_the_user_has_chosen_that(
            UnreservedReason why, boolean tells) {
        locks.storeJobRecords(why != UnreservedReason.NO_RECORDS);
        shelf.stopsOnOutage = why == UnreservedReason.STOP_ON_OUTAGE;
        shelf.isVolatile = why != UnreservedReason.OLDER_NODE;
        start(why == UnreservedReason.SWITCHED_OFF ? node.outlast(ZERO) : node, HOURLY);
        finish();

        shelf.unmarked = List.of("old");
        assertThat(exposuresAfterAWhile()).isEqualTo(tells ? List.of(why) : List.of());

        shelf.unmarked = List.of();
        shelf.isVolatile = false;
        assertThat(exposuresAfterAWhile()).isEmpty();
    }

    private List<UnreservedReason> exposuresAfterAWhile() {
        time.advance(ofSeconds(40));
        List<String> answers = new ArrayList<>();
        locks.messages().orElseThrow().listen(answers::add);
        locks.messages().orElseThrow().send(ClaimsMessage.QUESTION);
        time.runUntilIdle();
        return UnreservedWarning.in(answers).stream()
                .map(UnreservedWarning::why)
                .toList();
    }

    private static String loggedIn(Runnable action) {
        Logger log = Logger.getLogger("dev.highlander");
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        StreamHandler handler = new StreamHandler(text, new SimpleFormatter());
        log.addHandler(handler);
        try {
            action.run();
        } finally {
            log.removeHandler(handler);
            handler.close();
        }
        return text.toString(Charset.defaultCharset());
    }

    private void startOnSameMachine() {
        SameMachineGroup group = new SameMachineGroup(Key.of("crontab"));
        ChildSpec jobs = node.jobs("export", JobSpec.of("export", HOURLY, this::run));
        node.start(AgentJobRecipe.wrap(jobs, "file", Mobility.NONE, Optional.of(group)));
        node.start(AgentJobRecipe.sharedKey(group, "file", Mobility.NONE));
        time.advance(ofSeconds(2));
    }

    @ParameterizedTest
    @CsvSource({"crontab, 1", "another, 0"})
    void the_wait_for_a_shared_key_counts_for_the_runs_within_that_key(String sharedKey, int runs) {
        String within = Reservation.idOf(Key.of(sharedKey)) + ".77";
        shelf.records.put(Reservation.idOf(Key.of("crontab")), "reservation crontab 77 dead 180000 - true 0 1 w");
        shelf.records.put(ID, "reservation export 78 dead 180000 " + within + " true 0 1 w");
        startOnSameMachine();

        time.advance(ofMinutes(4));

        assertThat(reservedAtStart).hasSize(runs);
    }

    @Test
    void a_run_without_its_lock_asks_for_its_shared_key_and_keeps_it_reserved() {
        startOnSameMachine();
        List<String> texts = new ArrayList<>();
        locks.messages().orElseThrow().listen(texts::add);

        outage(ofMinutes(1));

        assertThat(texts).anyMatch(text -> text.matches("had crontab .* waits"));
        assertThat(record().isFree()).isFalse();
        assertThat(work.stops).isEmpty();
    }

    @Test
    void the_deadline_of_a_shared_key_limits_the_runs_within_it() {
        startOnSameMachine();
        Term term = singleton("export").term().orElseThrow();

        singleton("crontab").beginToClose();
        time.runUntilIdle();

        assertThat(record().isFree()).isFalse();
        assertThat(term.remaining()).isBetween(ofSeconds(1), ofSeconds(10));
    }

    @Test
    void a_run_reserves_the_key_of_its_machine_too() {
        startOnSameMachine();

        outage(ofMinutes(1));
        assertThat(work.stops).isEmpty();
        finish();
        time.advance(ofSeconds(2));

        assertThat(shelf.records.values())
                .hasSize(2)
                .allMatch(text -> Reservation.stored(KEY, text).isFree());
        assertThat(node.singletons()).allMatch(Singleton::isRunning);
    }

    @ParameterizedTest
    @CsvSource({"reservation export 7 dead 180000 - true 0 1 w", "damaged"})
    void a_loop_waits_for_a_silent_reservation(String text) {
        shelf.records.put(ID, text);
        OpenSingleton loop = startLoop();

        time.advance(ofSeconds(222));
        assertThat(loop.view().reservation().kind()).isEqualTo(Kind.WAITS);
        assertThat(loop.settling().orElseThrow()).isBetween(ofSeconds(1), ofSeconds(3));
        time.advance(ofSeconds(3));

        assertThat(loop.isRunning()).isTrue();
        assertThat(record().isFree()).isTrue();
    }

    /** Leaves the reservation of a run of the first term, as if its machine had died. The next term begins to wait. */
    private OpenSingleton waitForDeadRun(Schedule schedule) {
        OpenSingleton dead = start(node, schedule);
        String reserved = withoutFingerprint(record());
        finish();
        return restart(dead, schedule, () -> shelf.records.put(ID, reserved));
    }

    private static String withoutFingerprint(Reservation record) {
        return record.text().replace(record.fingerprint(), "").strip();
    }

    /** A node forgets all about a key when its singleton closes, as a new process would. */
    private OpenSingleton restart(OpenSingleton job, Schedule schedule, Runnable meanwhile) {
        job.beginToClose();
        time.runUntilIdle();
        meanwhile.run();
        return start(node, schedule);
    }

    /** A process that stands by, and shares only its machine and the reservations with {@link #node}. */
    private OpenSingleton startNeighbour() {
        Highlander neighbour = Highlander.with(shelf.around(FakeLocks.withLease(time, Lease.DEFAULT)))
                .withoutShutdownHook();
        return start(neighbour, HOURLY);
    }

    private boolean isFreedByNeighbour() {
        OpenSingleton neighbour = startNeighbour();
        time.advance(ofSeconds(10));
        neighbour.beginToClose();
        return record().isFree();
    }

    /** Leaves the reservation of a run whose port is free, as after a crash. */
    private String crashDuringRun() {
        OpenSingleton dead = start(node, HOURLY);
        String reserved = record().text();
        finish();
        dead.beginToClose();
        time.runUntilIdle();
        shelf.records.put(ID, reserved);
        return reserved;
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @ResourceLock("the log of singletons")
    void a_restart_frees_the_key_after_one_lease_and_says_so() {
        crashDuringRun();

        String log = loggedIn(() -> {
            OpenSingleton job = start(node, HOURLY);
            time.advance(ofSeconds(7));
            assertThat(job.isRunning()).isFalse();
            time.advance(ofSeconds(3));
            assertThat(job.isRunning()).isTrue();
        });

        assertThat(log).contains("export: freed the reservation");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @ResourceLock("the log of singletons")
    void a_restart_waits_for_a_busy_session_and_names_it_once() {
        crashDuringRun();
        shelf.busy = Map.of("417", "session 417");

        String log = loggedIn(() -> {
            OpenSingleton job = start(node, HOURLY);
            time.advance(ofSeconds(60));
            assertThat(job.isRunning()).isFalse();

            shelf.busy = Map.of();
            time.advance(ofSeconds(12));
            assertThat(job.isRunning()).isTrue();
        });

        assertThat(log).containsOnlyOnce("session 417");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @ResourceLock("the log of singletons")
    void a_session_that_stays_busy_delays_the_key_no_longer_than_the_reservation() {
        crashDuringRun();
        shelf.busy = Map.of("417", "session 417");
        OpenSingleton job = start(node, HOURLY);

        time.advance(Reservation.waitingTime(Reservation.USUAL).plusSeconds(2));

        assertThat(job.isRunning()).isTrue();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @ResourceLock("the log of singletons")
    void a_restart_that_can_not_free_the_key_says_why_once() {
        crashDuringRun();
        shelf.refused = ID;

        String log = loggedIn(() -> {
            startNeighbour();
            time.advance(ofSeconds(40));
        });

        assertThat(log).containsOnlyOnce("There is no table.");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_restart_frees_the_key_even_as_a_standby_that_can_not_read_at_first() {
        crashDuringRun();
        shelf.isAway = true;
        OpenSingleton standby = startNeighbour();

        shelf.isAway = false;
        time.advance(ofSeconds(12));

        assertThat(standby.state()).isEqualTo(State.STANDBY);
        assertThat(record().isFree()).isTrue();
        standby.beginToClose();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_restarted_node_frees_a_revived_reservation_again() {
        String reserved = crashDuringRun();
        start(node, HOURLY);
        time.advance(ofSeconds(12));

        shelf.records.put(ID, reserved);
        outage(ofSeconds(1));
        time.advance(ofSeconds(10));

        assertThat(record().isFree()).isTrue();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_living_run_in_the_same_jvm_keeps_its_reservation_even_if_another_job_has_closed() {
        OpenSingleton other = (OpenSingleton) node.schedule("other", HOURLY, run -> {});
        start(node, HOURLY);
        other.beginToClose();
        away(ofSeconds(20));
        shelf.isAway = false;
        shelf.hasOtherTables = true; // so the run can't renew

        assertThat(record().endsByRestart()).isTrue();
        assertThat(isFreedByNeighbour()).isFalse();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @ResourceLock("the log of singletons")
    void a_closed_singleton_keeps_its_port_until_its_stuck_run_has_ended() {
        work.ignoresKill = true;
        OpenSingleton job = start(node, HOURLY);
        String reserved = record().text();
        job.beginToClose();
        time.advance(ofMinutes(1));
        assertThat(job.state()).isEqualTo(State.STUCK);
        shelf.records.put(ID, reserved); // as if the node had been cut off before it could free the key

        assertThat(isFreedByNeighbour()).isFalse();
        finish();
        shelf.records.put(ID, reserved);
        assertThat(isFreedByNeighbour()).isTrue();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_waiter_that_puts_a_record_back_keeps_the_fingerprint_of_the_run() {
        shelf.records.put(ID, "reservation export 7 away 180000 - true 0 1 w 40000.elsewhere");
        start(node, HOURLY);

        shelf.records.clear();
        time.advance(ofSeconds(2));

        assertThat(record().fingerprint()).isEqualTo("40000.elsewhere");
    }

    @Test
    void the_job_of_an_agent_stores_no_fingerprint_because_its_commands_can_outlive_it() {
        node.schedule("java", HOURLY, run -> {});
        ChildSpec jobs = node.jobs("export", JobSpec.of("export", HOURLY, this::run));
        node.start(AgentJobRecipe.wrap(jobs, "file", Mobility.NONE, Optional.empty()));
        time.advance(ofSeconds(2));

        assertThat(record().isFree()).isFalse();
        assertThat(record().fingerprint()).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_job_that_stands_by_reads_its_reservation_only_once() {
        OpenSingleton standby = startNeighbour();

        time.advance(ofMinutes(5));

        assertThat(shelf.reads).hasValue(1);
        standby.beginToClose();
    }

    @Test
    void a_waiter_that_keeps_losing_its_hold_neither_waits_anew_nor_drops_the_tick_even_without_a_stored_tally() {
        shelf.refused = WaitTally.idOf(KEY);
        waitForDeadRun(Schedule.fixedRate(ofMinutes(3)));

        for (int fault = 0; fault < 17; fault++) {
            locks.lose(KEY, Loss.DISCONNECTED);
            time.advance(ofSeconds(13));
        }
        assertThat(reservedAtStart).hasSize(1);
        time.advance(ofSeconds(5));

        assertThat(reservedAtStart).hasSize(2);
    }

    @Test
    void a_waiter_that_keeps_restarting_neither_waits_anew_nor_drops_the_tick() {
        Schedule schedule = Schedule.fixedRate(ofMinutes(3));
        OpenSingleton job = waitForDeadRun(schedule);

        for (int restart = 0; restart < 5; restart++) {
            time.advance(ofSeconds(40));
            job = restart(job, schedule, () -> {});
        }
        assertThat(job.settling().orElseThrow()).isBetween(ofSeconds(13), ofSeconds(25));
        time.advance(ofSeconds(26));

        assertThat(reservedAtStart).hasSize(2);
        assertThat(shelf.records).containsOnlyKeys(ID);
    }

    @Test
    void the_time_without_a_connection_does_not_shorten_the_wait() {
        OpenSingleton job = waitForDeadRun(HOURLY);
        time.advance(ofSeconds(100));

        outage(ofMinutes(5));

        assertThat(job.settling().orElseThrow()).isBetween(ofSeconds(120), ofSeconds(125));
    }

    /** Only this hold may have the proof of a death, so the next one would have to wait for the reservation. */
    @Test
    void placement_leaves_a_startable_key_here_before_its_reservation_is_read() {
        shelf.isAway = true;
        List<Stage> stages = new ArrayList<>();
        shelf.beforeRequest = () -> stages.add(singleton("export").hints().stage());

        startLoop();

        assertThat(stages).containsOnly(Stage.RUNS);
    }

    @Test
    void the_end_of_a_term_whose_run_has_outlasted_an_outage_is_not_reported_as_a_loss() {
        List<Transition> changes = new ArrayList<>();
        start(node.listener(changes::add), HOURLY);
        outage(ofSeconds(20));
        changes.clear();

        finish();

        assertThat(changes).extracting(Transition::reason).startsWith(Reason.STOPPED, Reason.STOPPED);
    }

    @Test
    void a_record_that_can_not_be_read_delays_a_start_but_stops_nothing() {
        shelf.isAway = true;
        OpenSingleton loop = startLoop();
        assertThat(loop.view().reservation().kind()).isEqualTo(Kind.UNKNOWN);

        shelf.isAway = false;
        time.advance(ofSeconds(1));
        shelf.isAway = true;
        time.advance(ofMinutes(5));

        assertThat(loop.isRunning()).isTrue();
        assertThat(shelf.records).isEmpty();
    }

    @Test
    void a_record_that_can_not_be_put_back_costs_one_more_wait() {
        shelf.records.put(ID, "reservation export 7 dead 180000 - true 0 1 w");
        OpenSingleton loop = startLoop();
        time.advance(ofMinutes(1));
        shelf.refusesWrites = true;
        shelf.records.clear();

        time.advance(ofSeconds(224));
        assertThat(loop.view().reservation().kind()).isEqualTo(Kind.UNKNOWN);
        time.advance(ofSeconds(4));

        assertThat(loop.isRunning()).isTrue();
        assertThat(loop.view().reservation().kind()).isEqualTo(Kind.NONE);
    }

    @Test
    void many_keys_are_read_together() {
        for (int i = 0; i < 100; i++) {
            node.start(ChildSpec.of("tenant-" + i, Work::new));
        }
        time.advance(ofSeconds(2));

        assertThat(node.singletons()).allMatch(Singleton::isRunning);
        assertThat(shelf.reads).hasValue(1);
    }

    @Test
    void a_run_that_cannot_reserve_warns_once_although_the_reason_changes() {
        shelf.hasOtherTables = true;
        assertThat(JobLines.in("dev.highlander", Level.WARNING, () -> start(node, HOURLY)))
                .filteredOn(line -> line.contains("The tables have changed."))
                .hasSize(1);

        shelf.beforeRequest = () -> {
            throw new LocksUnavailableException("Not connected.", null);
        };
        List<String> infos = new ArrayList<>();
        Runnable retry =
                () -> infos.addAll(JobLines.in("dev.highlander", Level.INFO, () -> time.advance(ofMinutes(1))));

        assertThat(JobLines.in("dev.highlander.lock.outage", Level.WARNING, retry))
                .isEmpty();
        assertThat(infos).filteredOn(line -> line.contains("Not connected.")).hasSize(1);
    }
}
