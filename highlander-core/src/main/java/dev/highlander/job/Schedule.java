package dev.highlander.job;

import dev.highlander.internal.job.schedule.Cron;
import dev.highlander.supervisor.CheckReturnValue;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * The times at which a job is due: its <em>ticks</em>. Immutable.
 *
 * <p>A schedule belongs to the cluster. Rates and delays go on from the last run, through takeovers and deployments.
 */
public final class Schedule {
    private static final Duration MAX_DURATION = Duration.ofDays(36_500);

    /** The kinds of schedules. */
    public enum Kind {
        /** Ticks follow the wall clock, as those of cron do. */
        CALENDAR,
        /** Each tick follows the previous tick by a fixed time. */
        RATE,
        /** Each tick follows the end of the previous run by a fixed time. */
        DELAY,
        /** Each term of the key has one tick. */
        TERM
    }

    private final Kind kind;
    private final String name;
    private final Function<Instant, Optional<Instant>> next;
    private final Duration initialDelay;
    private final boolean anew;

    private Schedule(
            Kind kind, String name, Function<Instant, Optional<Instant>> next, Duration initialDelay, boolean anew) {
        this.kind = kind;
        this.name = name;
        this.next = next;
        this.initialDelay = initialDelay;
        this.anew = anew;
    }

    /** Calls {@link #cron(String, ZoneId)} with UTC. */
    public static Schedule cron(String expression) {
        return cron(expression, ZoneOffset.UTC);
    }

    /**
     * Makes the schedule of an expression with five fields, as in crontab(5): {@code 30 2 * * mon-fri}, or {@code @daily}.
     *
     * <p>When the clocks change, a fixed time that does not exist runs right after the gap. A fixed time that occurs twice runs the
     * first time. An expression whose minute or hour begins with {@code *} follows real time. So does every expression at a change
     * of three hours or more.
     *
     * @throws IllegalArgumentException if the expression is wrong, or names a date that never comes
     */
    public static Schedule cron(String expression, ZoneId zone) {
        Objects.requireNonNull(zone, "zone");
        Cron cron = Cron.parse(Objects.requireNonNull(expression, "expression"));
        String name = cron + " " + (zone.normalized().equals(ZoneOffset.UTC) ? "UTC" : zone.getId());
        return calendar(name, after -> cron.next(after, zone));
    }

    /**
     * Makes a calendar of your own, such as the last working day of each month.
     *
     * @param name describes the calendar. Change the name whenever you change the ticks
     * @param next returns the first tick after its argument, or nothing if there is none. It must return at once, and give the same
     *     answer on all nodes
     */
    public static Schedule calendar(String name, Function<Instant, Optional<Instant>> next) {
        Objects.requireNonNull(name, "name");
        return new Schedule(Kind.CALENDAR, name, Objects.requireNonNull(next, "next"), Duration.ZERO, false);
    }

    /**
     * Makes a schedule with a tick every {@code period}. The first tick of a new job is due at once.
     *
     * @throws IllegalArgumentException if the period is shorter than a millisecond, or longer than a hundred years
     */
    public static Schedule fixedRate(Duration period) {
        return interval(Kind.RATE, "rate ", checked("rate", period, 1));
    }

    /**
     * Makes a schedule that waits for {@code delay} after the end of each run. The first tick of a new job is due at once.
     *
     * @throws IllegalArgumentException if the delay is shorter than a millisecond, or longer than a hundred years
     */
    public static Schedule fixedDelay(Duration delay) {
        return interval(Kind.DELAY, "delay ", checked("delay", delay, 1));
    }

    /** Makes a schedule with one tick in each term of the key, for work that every new holder has to do. */
    public static Schedule oncePerTerm() {
        return new Schedule(Kind.TERM, "once per term", _ -> Optional.empty(), Duration.ZERO, true);
    }

    private static Schedule interval(Kind kind, String word, Duration length) {
        long millis = length.toMillis();
        return new Schedule(
                kind,
                word + DurationText.of(length),
                after -> Optional.of(after.plusMillis(millis)),
                Duration.ZERO,
                false);
    }

    private static Duration checked(String what, Duration length, int minMillis) {
        Objects.requireNonNull(length, what);
        if (length.compareTo(Duration.ofMillis(minMillis)) < 0 || length.compareTo(MAX_DURATION) > 0) {
            throw new IllegalArgumentException("The " + what + " " + DurationText.of(length) + " is out of range. Use "
                    + minMillis + " ms to a hundred years.");
        }
        return length;
    }

    /**
     * Puts off the first tick of a new job. A job that goes on from an earlier term does not wait again.
     *
     * @throws IllegalStateException for a calendar
     */
    @CheckReturnValue
    public Schedule initialDelay(Duration delay) {
        refuseCalendar("an initial delay");
        return new Schedule(kind, name, next, checked("initial delay", delay, 0), anew);
    }

    /**
     * Makes a rate or a delay begin anew in each term, as if the job were new. Use it to fill a cache of the holder.
     *
     * @throws IllegalStateException for a calendar
     */
    @CheckReturnValue
    public Schedule anewEachTerm() {
        refuseCalendar("a new beginning");
        return new Schedule(kind, name, next, initialDelay, true);
    }

    private void refuseCalendar(String what) {
        if (kind == Kind.CALENDAR) {
            throw new IllegalStateException("The schedule " + name + " runs at fixed times, so it can't have " + what
                    + ". Use a rate or a delay.");
        }
    }

    public Kind kind() {
        return kind;
    }

    public Duration initialDelay() {
        return initialDelay;
    }

    public boolean isAnewEachTerm() {
        return anew;
    }

    /** Returns the tick that follows {@code after}. For a rate, pass the previous tick; for a delay, the end of the previous run. */
    public Optional<Instant> next(Instant after) {
        return next.apply(after);
    }

    /** Describes the schedule, for example as {@code 30 2 * * * Europe/Berlin} or {@code rate 5 min}. */
    @Override
    public String toString() {
        return name;
    }
}
