package dev.highlander.internal.database;

import dev.highlander.time.Time;
import java.time.Duration;

/** A point in time that is to be found on a server's clock. Its age includes a suspend of this machine, because that clock goes on. */
public record Moment(long nanos) {
    public static Moment now() {
        return new Moment(Time.system().nanos() + Time.system().leap());
    }

    public static Moment ago(Duration age) {
        return new Moment(now().nanos - age.toNanos());
    }

    public Duration age() {
        return Duration.ofNanos(now().nanos - nanos);
    }
}
