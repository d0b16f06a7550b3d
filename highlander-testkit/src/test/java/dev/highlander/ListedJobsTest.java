package dev.highlander;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.ListMark;
import dev.highlander.internal.job.record.ListedRecords;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.request.StandstillMessage;
import dev.highlander.job.JobList;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobTask;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The key {@code reports} has a job for each row, on nodes in virtual time. A task that turns the clock keeps its run open meanwhile. */
class ListedJobsTest {
    private static final Schedule EACH_MINUTE = Schedule.fixedRate(ofMinutes(1));
    private static final Schedule DAILY = Schedule.fixedRate(ofDays(1));

    private final ManualTime time = ManualTime.create();
    private final SharedLocks locks = new SharedLocks(time);
    private final List<OpenSingleton> nodes = new ArrayList<>();
    private final Map<String, Schedule> table = new LinkedHashMap<>();
    private final List<String> begun = new ArrayList<>();
    private final List<String> failed = new ArrayList<>();
    private JobTask work = run -> {};
    private JobList.Reader moreRows = jobs -> {};
    private Duration pause = ofSeconds(10);

    @AfterEach
    void stopAll() {
        nodes.forEach(OpenSingleton::beginToClose);
        pass(10);
        time.close();
    }

    private OpenSingleton open(String name) {
        JobSpec reader = JobSpec.listing("reports", pause, jobs -> {
            table.forEach((row, schedule) -> jobs.add(row, () -> schedule, this::report));
            moreRows.read(jobs);
        });
        nodes.add((OpenSingleton) Highlander.with(locks.open(name))
                .withoutShutdownHook()
                .schedule(reader.errorHandler((run, error) -> failed.add(run.job()))));
        return nodes.getLast();
    }

    private void report(Run run) throws Exception {
        begun.add(run.job());
        work.run(run);
    }

    private void pass(int seconds) {
        time.advance(ofSeconds(seconds));
    }

    private void rows(int count, Schedule schedule) {
        for (int i = 0; i < count; i++) {
            table.put("t" + i, schedule);
        }
    }

    /** Runs {@code steps} as the first run of any listed job. */
    private void duringFirstRun(Runnable steps) throws Exception {
        FutureTask<?> once = new FutureTask<>(steps, null);
        work = run -> once.run();
        open("a");
        pass(5);
        once.get(0, TimeUnit.SECONDS);
    }

    private String stored(String row) {
        return locks.store.jobRecords().readAll().getOrDefault(JobRecord.idOf(Key.of("reports"), row), "");
    }

    private JobRecord record(String row) {
        return JobRecord.parse(stored(row)).orElseThrow();
    }

    private List<Outcome> outcomes(String row) {
        return record(row).history().stream().map(RunRecord::outcome).toList();
    }

    private static ListMark summaryOn(OpenSingleton node) {
        return node.listOf("reports").orElseThrow();
    }

    /** A calendar whose only tick is a minute away. */
    private Schedule once() {
        Instant tick = time.instant().plusSeconds(60);
        return Schedule.calendar("once", after -> Optional.of(after.isBefore(tick) ? tick : after.plus(ofDays(30))));
    }

    @Test
    void an_edit_lets_the_open_run_finish_and_applies_after_it() throws Exception {
        table.put("acme", DAILY);

        duringFirstRun(() -> {
            table.put("acme", EACH_MINUTE);
            table.put("new", DAILY);
            pass(200);
            assertThat(begun).containsExactly("acme", "new");
        });
        pass(70);

        assertThat(outcomes("acme")).hasSizeGreaterThan(1).containsOnly(Outcome.SUCCEEDED);
    }

    @Test
    void a_removal_lets_the_open_run_finish_and_the_record_is_deleted_a_week_later() throws Exception {
        table.put("acme", EACH_MINUTE);
        pause = ofSeconds(100);

        duringFirstRun(() -> {
            table.clear();
            pass(200);
        });
        pass(200);

        assertThat(begun).containsExactly("acme");
        assertThat(outcomes("acme")).endsWith(Outcome.SUCCEEDED);
        assertThat(ListedRecords.hasLeftItsList(stored("acme"))).isTrue();

        nodes.getFirst().beginToClose();
        time.advance(ofDays(8));
        open("b");
        pass(5);
        assertThat(stored("acme")).isEmpty();
    }

    @Test
    void a_failed_reading_keeps_the_list_and_an_empty_one_keeps_the_records() {
        table.put("each-minute", EACH_MINUTE);
        table.put("daily", DAILY);
        open("a");
        pass(5);
        Map<String, Schedule> rows = Map.copyOf(table);
        table.clear();
        moreRows = jobs -> {
            throw new IllegalStateException("on purpose");
        };

        pass(60);
        assertThat(begun).containsExactlyInAnyOrder("daily", "each-minute", "each-minute");

        moreRows = jobs -> {};
        pass(30);
        table.putAll(rows);
        pass(20);
        assertThat(begun).containsOnlyOnce("daily");
        assertThat(outcomes("daily")).containsExactly(Outcome.SUCCEEDED);
        assertThat(ListedRecords.isListed(stored("daily"))).isTrue();
    }

    @Test
    void a_wrong_row_harms_only_itself_and_a_standby_counts_it() {
        String oddName = "<b>a;job-removed %s {0} 'ü'";
        table.put(oddName, DAILY);
        moreRows = jobs -> {
            jobs.add(oddName, () -> EACH_MINUTE, run -> begun.add("repeated"));
            jobs.add("x".repeat(201), "@daily", "UTC", run -> {});
            jobs.add("line\nbreak", "@daily", "UTC", run -> {});
            jobs.add("reports", "@daily", "UTC", run -> {});
            jobs.add("bad-cron", "61 * * * *", "UTC", run -> {});
            jobs.add("bad-zone", "@daily", "Mars/Olympus", run -> {});
        };
        open("a");
        OpenSingleton standby = open("b");

        pass(100);

        assertThat(begun).containsExactly(oddName);
        assertThat(failed).containsExactlyInAnyOrder("bad-cron", "bad-zone");
        assertThat(summaryOn(standby).counts())
                .isEqualTo(new ListMark.Counts(3, 0, 2, List.of("bad-cron", "bad-zone")));
        assertThat(summaryOn(standby).failingRows()).isEqualTo(6);
        assertThat(standby.jobs())
                .singleElement()
                .matches(reader -> reader.problem().isPresent());
    }

    @Test
    void a_corrected_row_stops_failing_at_once_unless_a_run_of_its_task_has_failed() {
        moreRows = jobs -> jobs.add("broken", () -> DAILY, run -> {
            throw new IllegalStateException("on purpose");
        });
        OpenSingleton node = open("a");
        pass(5);
        moreRows = jobs -> {
            jobs.add("broken", "61 * * * *", "UTC", run -> {});
            jobs.add("acme", "@yearly", "Mars/Olympus", run -> {});
            jobs.add("acme", "@yearly", "UTC", run -> {});
            jobs.add("x".repeat(201), "@yearly", "UTC", run -> {});
        };
        pass(20);
        assertThat(summaryOn(node).failingRows()).isEqualTo(4);

        moreRows = jobs -> List.of("broken", "acme", "x").forEach(row -> jobs.add(row, "@yearly", "UTC", run -> {}));
        pass(20);

        assertThat(summaryOn(node).failingRows()).isOne();
        assertThat(summaryOn(node).counts().failingNames()).containsExactly("broken");
        assertThat(outcomes("acme")).containsExactly(Outcome.SKIPPED);
        assertThat(record("acme").owed()).isEqualTo(JobRecord.NEVER);
    }

    @Test
    void the_history_says_why_a_row_is_invalid_but_not_in_the_words_of_a_users_exception() {
        moreRows = jobs -> jobs.add("acme", "@daily", "Mars/Olympus", run -> {});
        open("a");
        pass(5);
        assertThat(record("acme").history().getFirst().detail()).contains("Mars/Olympus");

        moreRows = jobs -> {
            jobs.add("acme", "@daily", "Moon/Tycho", run -> {});
            jobs.add("seconds", "0 0 3 * * *", "UTC", run -> {});
            jobs.add("own", () -> Schedule.fixedRate(ofDays(Long.parseLong("secret"))), run -> {});
        };
        pass(20);

        assertThat(record("acme").history().getFirst().detail()).contains("Moon/Tycho");
        assertThat(record("seconds").history().getFirst().detail()).contains("0 0 3 * * *", "Spring");
        assertThat(stored("own")).contains("NumberFormatException").doesNotContain("secret");
    }

    @Test
    void a_tick_that_is_skipped_in_the_queue_does_not_blame_a_group() throws Exception {
        rows(2, EACH_MINUTE);
        moreRows = jobs -> jobs.limit(1);

        duringFirstRun(() -> pass(200));

        assertThat(record("t1").history())
                .filteredOn(entry -> entry.outcome() == Outcome.SKIPPED)
                .singleElement()
                .matches(entry -> !entry.detail().equals(JobRecord.BEHIND_ITS_GROUP));
    }

    @Test
    void a_calendar_that_throws_later_fails_only_its_job_until_the_next_term() {
        AtomicBoolean isBroken = new AtomicBoolean();
        table.put("fragile", Schedule.calendar("each minute", after -> {
            if (isBroken.get()) {
                throw new IllegalStateException("on purpose");
            }
            return Schedule.cron("* * * * *").next(after);
        }));
        table.put("steady", EACH_MINUTE);
        OpenSingleton node = open("a");
        pass(70);
        long token = node.term().orElseThrow().token();

        isBroken.set(true);
        pass(240);

        assertThat(failed).containsExactly("fragile");
        assertThat(outcomes("steady")).hasSize(6).containsOnly(Outcome.SUCCEEDED);
        assertThat(node.term().orElseThrow().token()).isEqualTo(token);

        isBroken.set(false);
        node.beginToClose();
        open("b");
        pass(70);
        assertThat(outcomes("fragile")).startsWith(Outcome.SUCCEEDED);
    }

    @Test
    @Tag("thorough")
    void rows_beyond_the_limit_are_refused() {
        rows(ListMark.MAX_JOBS + 2, DAILY.initialDelay(ofDays(1)));
        OpenSingleton node = open("a");

        pass(7);

        assertThat(summaryOn(node).counts().listed()).isEqualTo(ListMark.MAX_JOBS);
        assertThat(summaryOn(node).refusal()).isEqualTo(new ListMark.Refusal(2, ListMark.Cause.TOO_MANY, "t10000"));
        assertThat(node.jobs().getFirst().problem()).isPresent();
    }

    @Test
    void four_run_at_once_and_the_others_wait_without_becoming_late() {
        rows(12, once());
        AtomicInteger open = new AtomicInteger();
        List<Integer> openAtOnce = new ArrayList<>();
        List<ListMark.Counts> counts = new ArrayList<>();
        OpenSingleton node = open("a");
        work = run -> {
            openAtOnce.add(open.incrementAndGet());
            pass(700);
            counts.add(summaryOn(node).counts());
            open.decrementAndGet();
        };

        pass(70);

        assertThat(begun).containsExactlyInAnyOrderElementsOf(table.keySet());
        assertThat(openAtOnce).contains(4).allMatch(runs -> runs <= 4);
        assertThat(counts.getFirst()).isEqualTo(new ListMark.Counts(12, 8, 0, List.of()));
    }

    @Test
    void a_waiting_tick_survives_a_crash_long_after_the_last_reading() {
        rows(20, once());
        pause = ofDays(1);
        moreRows = jobs -> jobs.limit(1);
        open("a");
        open("b");
        List<String> lines = new ArrayList<>();
        work = run -> {
            if (begun.size() == 1) {
                pass(1200);
                locks.kill("a");
                lines.addAll(JobLines.in(Level.INFO, () -> pass(100)));
                nodes.getFirst().beginToClose();
            }
        };

        pass(70);

        assertThat(begun).containsExactlyInAnyOrderElementsOf(table.keySet());
        assertThat(lines).hasSizeBetween(1, 4);
    }

    @Test
    void a_handover_waits_for_the_open_run_and_leaves_the_waiting_ticks_to_the_successor() {
        rows(5, once());
        moreRows = jobs -> jobs.limit(1);
        OpenSingleton holder = open("a");
        open("b");
        List<String> ranOn = new ArrayList<>();
        List<String> awaited = new ArrayList<>();
        work = run -> {
            ranOn.add(run.term().node());
            if (begun.size() == 1) {
                Standstill drain = new Standstill(Standstill.Kind.NODE, "a", "anna", time.instant(), false);
                locks.open("operator")
                        .messages()
                        .orElseThrow()
                        .send(RequestText.of(new StandstillMessage.Begin(drain)));
                pass(1200);
                awaited.addAll(holder.hints().awaitedJobs());
            }
        };

        pass(70);
        pass(30);

        assertThat(awaited).containsExactly("reports/" + begun.getFirst());
        assertThat(ranOn).containsExactly("a", "b", "b", "b", "b");
        assertThat(table.keySet()).allSatisfy(row -> assertThat(outcomes(row)).containsExactly(Outcome.SUCCEEDED));
    }

    @Test
    void the_log_sums_up_missed_ticks() {
        rows(30, once());
        OpenSingleton first = open("a");
        pass(10);
        first.beginToClose();
        pass(3600);

        List<String> warnings = JobLines.in(Level.WARNING, () -> {
            open("b");
            pass(30);
        });

        assertThat(outcomes("t7")).containsExactly(Outcome.MISSED);
        assertThat(warnings).hasSize(2).allMatch(line -> line.contains(" 30"));
    }

    @Test
    void a_run_has_the_task_of_the_latest_reading() {
        AtomicInteger readings = new AtomicInteger();
        List<Integer> seen = new ArrayList<>();
        moreRows = jobs -> {
            int reading = readings.incrementAndGet();
            jobs.add("acme", () -> Schedule.fixedRate(ofSeconds(25)), run -> seen.add(reading));
        };
        open("a");

        pass(30);

        assertThat(seen).containsExactly(1, 3);
    }

    @Test
    void the_start_is_refused_without_stored_records_or_with_two_readers() {
        Highlander node = Highlander.with(locks.open("a")).withoutShutdownHook();
        JobSpec one = JobSpec.listing("one", pause, jobs -> {});
        locks.store.storeJobRecords(false);

        assertThatIllegalStateException().isThrownBy(() -> node.schedule(one));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.jobs("both", one, JobSpec.listing("two", pause, jobs -> {})));
        assertThat(node.singletons()).isEmpty();
    }
}
