package dev.highlander.internal.job.schedule;

import static dev.highlander.internal.job.record.JobRecord.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.Notices;
import dev.highlander.internal.job.record.RunId;
import dev.highlander.internal.job.record.Ticks;
import dev.highlander.internal.job.schedule.ResumePoint.Found;
import dev.highlander.job.JobSpec;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Drives the machines of one job by hand, term after term. Times are seconds after a midnight, and a tick may be 25 s late. */
final class OneJob {
    static final JobSpec EACH_MINUTE = JobSpec.of("job", Schedule.cron("* * * * *"), run -> {});
    static final JobSpec HOURLY = JobSpec.of("job", Schedule.cron("@hourly"), run -> {});

    private static final long MIDNIGHT = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    /** The runs that have started, and the outcomes that were logged, such as {@code 60}, {@code 60 try 2} or {@code 60..120 MISSED}. */
    final List<String> started = new ArrayList<>();

    final List<String> logged = new ArrayList<>();
    final List<String> stopped = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();

    /** The notices of all nodes. Each term is on a new node. */
    final List<String> noticed = new ArrayList<>();

    private Notices notices;
    JobSpec spec;
    JobMachine machine;
    Optional<JobRecord> stored = Optional.empty();
    OptionalLong former = OptionalLong.empty();
    boolean hasStore = true;
    boolean isRestored;
    long defaultCatchUp;
    long expected = NEVER;
    long opened = MIDNIGHT;
    JobTerm.Pause pause = JobTerm.Pause.NONE;
    boolean isStoreSlow;
    boolean isHeld = true;
    Turn turn = Turn.FREE;
    JobAction.Write unanswered;
    int writes;

    private long now;
    private long token;

    /** Begins the first term, at second 1. */
    OneJob(JobSpec spec) {
        this(spec, true);
    }

    OneJob(JobSpec spec, boolean hasStore) {
        this.spec = spec;
        this.hasStore = hasStore;
        termAt(hasStore ? 1 : 0).until(1);
    }

    static JobSpec every(Schedule schedule) {
        return JobSpec.of("job", schedule, run -> {});
    }

    static JobSpec rate(long seconds) {
        return every(Schedule.fixedRate(Duration.ofSeconds(seconds)));
    }

    static long millis(long second) {
        return MIDNIGHT + second * 1000;
    }

    /** Begins the next term. The one before has crashed, unless it was stopped. */
    OneJob termAt(long second) {
        return termAt(second, token + 1, token == 0 ? OptionalLong.empty() : OptionalLong.of(token));
    }

    OneJob termAt(long second, long newToken, OptionalLong previous) {
        now = millis(second);
        token = newToken;
        notices = new Notices(new Ticks(spec.schedule()), Instant.ofEpochMilli(now));
        unanswered = null;
        machine = new JobMachine(new JobTerm(
                Key.of("key"),
                spec,
                "node",
                token,
                previous,
                now,
                25_000,
                defaultCatchUp,
                8_000,
                1_000,
                expected,
                opened,
                pause));
        return step();
    }

    /** Lets time pass, and wakes the machine whenever it wants. */
    OneJob until(long second) {
        for (int steps = 0; machine.wakeAt() != NEVER && machine.wakeAt() <= millis(second); steps++) {
            assertThat(steps).as("steps without coming to rest").isLessThan(10_000);
            now = Math.max(now + 1, machine.wakeAt());
            step();
        }
        now = millis(second);
        return this;
    }

    /** Sets the clock, as after a freeze or a correction. */
    OneJob leapTo(long second) {
        now = millis(second);
        return step();
    }

    OneJob end(Outcome outcome) {
        return on(() -> machine.ended(outcome, "", now));
    }

    OneJob succeed() {
        return end(Outcome.SUCCEEDED);
    }

    OneJob timeOut() {
        return on(machine::timedOut);
    }

    OneJob stop() {
        return on(() -> machine.stop(false, now));
    }

    OneJob stopRun() {
        return on(() -> machine.stopRun(RunId.of(record().open().orElseThrow()), "anna"));
    }

    OneJob pause() {
        return on(() -> machine.stop(true, now));
    }

    OneJob lose() {
        return on(() -> machine.abandon(false));
    }

    OneJob fail() {
        return on(() -> machine.abandon(true));
    }

    ManualRunAnswer runNow() {
        ManualRunAnswer answer = machine.runNow("somebody", turn, now);
        step();
        return answer;
    }

    OneJob hear(JobRecord told) {
        stored = Optional.of(told);
        return on(() -> machine.found(new Found(false, stored, former, false), now));
    }

    /** Carries out the write that waits, and all later ones at once. */
    OneJob answer() {
        isStoreSlow = false;
        stored.ifPresent(notices::found);
        notices.written(unanswered.record())
                .forEach(notice -> noticed.add((notice.isNew() ? describe(notice.entry()) : name(notice.entry()))
                        + (notice.isGivenUp() ? " given up" : "")));
        stored = Optional.of(JobRecord.parse(unanswered.record().content()).orElseThrow());
        unanswered = null;
        return on(() -> machine.written(now));
    }

    OneJob conflictWith(JobRecord other) {
        return conflictWith(other, false);
    }

    OneJob conflictWith(JobRecord other, boolean isOlder) {
        isStoreSlow = false;
        stored = Optional.of(other);
        unanswered = null;
        return on(() -> machine.conflict(stored, isOlder, now));
    }

    /** Answers the write that waits with an older record. The next write waits too. */
    OneJob conflictInSlowStore(JobRecord older) {
        unanswered = null;
        return on(() -> machine.conflict(Optional.of(older), true, now));
    }

    OneJob turn(Turn next) {
        turn = next;
        return step();
    }

    private OneJob on(Runnable event) {
        machine.held(isHeld);
        event.run();
        return step();
    }

    OneJob step() {
        machine.held(isHeld);
        boolean reads = false;
        for (JobAction action : machine.step(turn, now)) {
            reads |= action instanceof JobAction.Read;
            if (action instanceof JobAction.Write write) {
                unanswered = write;
                writes++;
            } else if (action instanceof JobAction.Start start) {
                started.add(name(start.run()));
            } else if (action instanceof JobAction.Stop stop) {
                stopped.add(name(stop.run()));
            } else if (action instanceof JobAction.Account account) {
                logged.add(describe(account.entry()));
            } else if (action instanceof JobAction.Warn warn) {
                warnings.add(warn.text());
            }
        }
        if (reads) {
            return on(() -> machine.found(new Found(hasStore, stored, former, isRestored), now));
        }
        return unanswered == null || isStoreSlow ? this : answer();
    }

    JobRecord record() {
        return stored.orElseThrow();
    }

    /** The stored history, the oldest entry first. */
    List<String> history() {
        List<String> entries = new ArrayList<>();
        record().history().forEach(each -> entries.add(0, describe(each)));
        return entries;
    }

    private static String describe(RunRecord entry) {
        return name(entry) + " " + entry.outcome();
    }

    private static String name(RunRecord entry) {
        return second(entry.tick())
                + (entry.ticks() > 1 ? ".." + second(entry.lastTick()) : "")
                + (entry.attempt() > 1 ? " try " + entry.attempt() : "")
                + (entry.byHand() ? " by hand" : "");
    }

    private static long second(Instant time) {
        return (time.toEpochMilli() - MIDNIGHT) / 1000;
    }
}
