package dev.highlander.internal.job;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;

/** An expression of crontab(5). */
public final class Cron {
    private Cron() {}

    public static Cron parse(String expression) {
        throw new UnsupportedOperationException(expression);
    }

    /** Returns the first tick after {@code after}. */
    public Optional<Instant> next(Instant after, ZoneId zone) {
        throw new UnsupportedOperationException(after + " " + zone);
    }
}
