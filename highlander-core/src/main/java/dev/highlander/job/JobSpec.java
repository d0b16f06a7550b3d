package dev.highlander.job;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.supervisor.CheckReturnValue;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A job: a task with a name, a schedule and settings. Immutable; methods that change a setting return a changed copy.
 *
 * <pre>{@code
 * highlander.schedule(JobSpec.of("report", Schedule.cron("30 2 * * *"), run -> report(run.tick()))
 *         .timeLimit(Duration.ofHours(2))
 *         .retries(2)
 *         .catchUp(Duration.ofHours(6)));
 * }</pre>
 */
public final class JobSpec {
    private static final Duration LONGEST = Duration.ofDays(36_500);
    private static final int MOST_RETRIES = 100;

    /** The fate of a tick that is due while its job still runs. Two runs of a job never overlap. */
    public enum Overlap {
        /** The tick is skipped. This is the default for calendars. */
        SKIP,
        /** The latest such tick runs when the earlier run has ended. This is the default for rates. */
        WAIT
    }

    private final String name;
    private final Schedule schedule;
    private final JobTask task;
    private final Settings settings;

    /** All settings. Only {@link #with} writes to them, before other threads see them. */
    private static final class Settings implements Cloneable {
        int retries;
        Duration retryPause = Duration.ofSeconds(10);
        Optional<Duration> catchUp = Optional.empty();
        boolean lateTicks = true;
        boolean startedByAnybody;
        Optional<Duration> timeLimit = Optional.empty();
        Optional<Overlap> overlap = Optional.empty();
        Optional<String> group = Optional.empty();
        Optional<String> formerId = Optional.empty();
        Optional<ThreadFactory> threads = Optional.empty();
        Optional<BiConsumer<Run, Throwable>> errorHandler = Optional.empty();

        Settings copy() {
            try {
                return (Settings) clone();
            } catch (CloneNotSupportedException e) {
                throw new AssertionError(e);
            }
        }
    }

    private JobSpec(String name, Schedule schedule, JobTask task, Settings settings) {
        this.name = name;
        this.schedule = schedule;
        this.task = task;
        this.settings = settings;
    }

    /**
     * Makes a job. Its record is kept under its key and its name, so a renamed job is a new job.
     *
     * @throws IllegalArgumentException if the name would not be valid as a key
     */
    public static JobSpec of(String name, Schedule schedule, JobTask task) {
        JobRecord.checkName(Objects.requireNonNull(name, "name"));
        return new JobSpec(
                name,
                Objects.requireNonNull(schedule, "schedule"),
                Objects.requireNonNull(task, "task"),
                new Settings());
    }

    private JobSpec with(Consumer<Settings> change) {
        Settings changed = settings.copy();
        change.accept(changed);
        return new JobSpec(name, schedule, task, changed);
    }

    private static Duration positive(String what, @Nullable Duration length) {
        Objects.requireNonNull(length, what);
        if (length.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException(
                    "The " + what + " " + DurationText.of(length) + " is too short. Use at least 1 ms.");
        }
        return length.compareTo(LONGEST) > 0 ? LONGEST : length;
    }

    /**
     * {@linkplain dev.highlander.Term#onStop Stops} a run after {@code limit}, and records it as timed out. The key stays here, and nothing of this job begins, until
     * the run has ended. There is no limit by default.
     */
    @CheckReturnValue
    public JobSpec timeLimit(Duration limit) {
        Duration checked = positive("time limit", limit);
        return with(changed -> changed.timeLimit = Optional.of(checked));
    }

    /** Calls {@link #retries(int, Duration)} with a pause of ten seconds. */
    @CheckReturnValue
    public JobSpec retries(int most) {
        return retries(most, settings.retryPause);
    }

    /**
     * Tries a tick again, up to {@code most} times, if its run fails, times out or is lost with its node. The next tick ends the
     * retries. A run by hand is not retried. There are no retries by default.
     *
     * @param pause the wait before each retry
     * @throws IllegalArgumentException if {@code most} is not between 0 and 100
     */
    @CheckReturnValue
    public JobSpec retries(int most, Duration pause) {
        if (most < 0 || most > MOST_RETRIES) {
            throw new IllegalArgumentException(most + " retries are out of range. Use 0 to " + MOST_RETRIES + ".");
        }
        Duration checked = positive("pause before a retry", pause);
        return with(changed -> {
            changed.retries = most;
            changed.retryPause = checked;
        });
    }

    /**
     * Runs the latest missed tick if it is at most {@code within} old, for example after all nodes were down. Without this setting,
     * a tick may be ten minutes late, so that it outlasts a failover. Even with zero, it may be as late as the grace plus the longest
     * takeover. A late tick always needs proof that it never began.
     * Only calendars need this setting, because an overdue rate or delay runs however late.
     */
    @CheckReturnValue
    public JobSpec catchUp(Duration within) {
        Duration checked = Duration.ZERO.equals(within) ? within : positive("time to catch up", within);
        return with(changed -> changed.catchUp = Optional.of(checked));
    }

    /**
     * Never runs a tick that was due before this node's term, not even with {@link #catchUp}. Use this while another scheduler
     * runs the same job, because Highlander has no record of those runs.
     */
    @CheckReturnValue
    public JobSpec withoutLateTicks() {
        return with(changed -> changed.lateTicks = false);
    }

    /** Sets what happens to a tick that is due during a run. A tick always waits for a run by hand, and for a late run. */
    @CheckReturnValue
    public JobSpec overlap(Overlap what) {
        Objects.requireNonNull(what, "what");
        return with(changed -> changed.overlap = Optional.of(what));
    }

    /** Makes jobs of one key and one {@code group} take turns. By default, each job runs independently of the others. */
    @CheckReturnValue
    public JobSpec group(String group) {
        Objects.requireNonNull(group, "group");
        return with(changed -> changed.group = Optional.of(group));
    }

    /**
     * Lets every program that may connect to the lock service run this job by hand. By default, a program that does not have this
     * job itself needs the right to write the records of jobs.
     */
    @CheckReturnValue
    public JobSpec startedByAnybody() {
        return with(changed -> changed.startedByAnybody = true);
    }

    /** Makes the thread of each run with {@code factory}, which must not start it. */
    @CheckReturnValue
    public JobSpec threads(ThreadFactory factory) {
        Objects.requireNonNull(factory, "factory");
        return with(changed -> changed.threads = Optional.of(factory));
    }

    /** Passes the error of each failed run to {@code handler}, on the run's thread. By default, the error is logged. */
    @CheckReturnValue
    public JobSpec errorHandler(BiConsumer<Run, Throwable> handler) {
        Objects.requireNonNull(handler, "handler");
        return with(changed -> changed.errorHandler = Optional.of(handler));
    }

    /**
     * Shares the ticks of a calendar with Spring applications of Highlander 0.2.0, which record them under {@code id} beside a
     * ledger. The starter sets this.
     *
     * @deprecated Only Highlander needs this, for upgrades from 0.2.0.
     */
    @Deprecated(since = "0.4.0")
    @CheckReturnValue
    public JobSpec formerId(String id) {
        Objects.requireNonNull(id, "id");
        return with(changed -> changed.formerId = Optional.of(id));
    }

    public String name() {
        return name;
    }

    public Schedule schedule() {
        return schedule;
    }

    public JobTask task() {
        return task;
    }

    public Optional<Duration> timeLimit() {
        return settings.timeLimit;
    }

    public int retries() {
        return settings.retries;
    }

    public Duration retryPause() {
        return settings.retryPause;
    }

    /** The age up to which a missed tick runs; zero if it is not {@linkplain #hasCatchUp() set}. */
    public Duration catchUp() {
        return settings.catchUp.orElse(Duration.ZERO);
    }

    /** Whether {@link #catchUp(Duration)} has replaced the default of ten minutes. */
    public boolean hasCatchUp() {
        return settings.catchUp.isPresent();
    }

    public boolean runsLateTicks() {
        return settings.lateTicks;
    }

    public Overlap overlap() {
        return settings.overlap.orElse(schedule.kind() == Schedule.Kind.CALENDAR ? Overlap.SKIP : Overlap.WAIT);
    }

    public Optional<String> group() {
        return settings.group;
    }

    public boolean isStartedByAnybody() {
        return settings.startedByAnybody;
    }

    public Optional<ThreadFactory> threads() {
        return settings.threads;
    }

    public Optional<BiConsumer<Run, Throwable>> errorHandler() {
        return settings.errorHandler;
    }

    /**
     * Returns the id that {@link #formerId(String)} has set.
     *
     * @deprecated Only Highlander needs this, for upgrades from 0.2.0.
     */
    @Deprecated(since = "0.4.0")
    public Optional<String> formerId() {
        return settings.formerId;
    }

    @Override
    public String toString() {
        return "job " + name + " (" + schedule + ")";
    }
}
