package dev.highlander.internal.job.schedule;

import dev.highlander.internal.reservation.Reservation;
import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides for how long a run reserves its key. The job's period does not count, because an outage stretches even the shortest run.
 *
 * @param setting the setting {@code outlast}, which replaces the default
 */
public record Outlast(Optional<Duration> setting, Lease lease) {
    /** Zero means that runs reserve nothing. Less than a lease would leave no time for a renewal. */
    public Duration length() {
        return setting.orElse(lease.length().compareTo(Reservation.USUAL) > 0 ? lease.length() : Reservation.USUAL);
    }
}
