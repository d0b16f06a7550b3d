package dev.highlander.cli;

import dev.highlander.cli.input.Converters;
import dev.highlander.cli.input.FailedException;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The setting {@code outlast} of a node. {@code highlander run} lacks it, because it reserves nothing. */
final class OutlastOption {
    @Option(
            names = "--outlast",
            paramLabel = "TIME",
            order = 22,
            converter = Converters.OfOutlast.class,
            description =
                    "How long a scheduled run goes on in an outage of the lock service. After a crash during a run, its key"
                            + " waits 1.25 times as long, plus the usual takeover. With 0, runs stop as daemons do. Default: 3m, or the lease if that is longer.")
    private @Nullable Duration outlast;

    Optional<Duration> checked(Lease lease) {
        Optional<Duration> given = Optional.ofNullable(outlast);
        try {
            given.ifPresent(time -> Reservation.checkSetting(time, Optional.of(lease)));
        } catch (IllegalArgumentException e) {
            throw FailedException.usage("Invalid value of --outlast. " + e.getMessage());
        }
        return given;
    }
}
