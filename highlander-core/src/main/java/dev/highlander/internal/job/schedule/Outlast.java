package dev.highlander.internal.job.schedule;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.Ticks;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides for how long a run reserves its key. By default that is the job's period, up to three minutes, so the wait after a crash costs
 * about one tick. Zero means that the run reserves nothing.
 *
 * @param setting the setting {@code outlast}, which replaces the default
 */
public record Outlast(Optional<Duration> setting, Lease lease) {
    /** A job with a shorter period reserves nothing, until one of its runs has lasted this long. */
    public static final Duration LONG_RUN = Duration.ofSeconds(30);

    /** The length for a run that begins at {@code now}, in milliseconds of the wall clock. */
    public Duration ofNewRun(Schedule schedule, long now) {
        return setting.orElseGet(() -> byDefault(Duration.ofMillis(period(schedule, now))));
    }

    /** The length for a run that has lasted for {@link #LONG_RUN}. No run gets more. */
    public Duration ofLongRun() {
        return setting.orElseGet(() -> byDefault(Reservation.USUAL));
    }

    private Duration byDefault(Duration period) {
        return period.compareTo(LONG_RUN) < 0 || period.compareTo(lease.length()) < 0 ? Duration.ZERO : period;
    }

    /** A calendar's period is the gap around {@code now}, so a retry shortly before the next tick gets as much as a first try. */
    private static long period(Schedule schedule, long now) {
        long most = Reservation.USUAL.toMillis();
        Ticks ticks = new Ticks(schedule);
        long next = ticks.after(now);
        if (next == JobRecord.NEVER || next - now >= most) {
            return most;
        }
        if (schedule.kind() != Schedule.Kind.CALENDAR) {
            return next - now;
        }
        if (ticks.after(next - LONG_RUN.toMillis()) <= now) {
            return 0; // spares a frequent job the walk through its ticks
        }
        long earlier = ticks.after(next - most);
        return earlier > now ? most : next - ticks.from(earlier, now).last();
    }
}
