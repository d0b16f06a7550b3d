package dev.highlander.spring.internal.scheduled;

import dev.highlander.Term;
import java.time.Instant;
import java.util.Optional;

/** Which ticks of cron schedules have begun, on whichever instance. */
public interface Ticks {
    /** Where nothing is recorded. */
    Ticks NONE = new Ticks() {
        @Override
        public Optional<Instant> begunUntil(String method, Term term) {
            return Optional.empty();
        }

        @Override
        public boolean begin(String method, Term term, Instant tick) {
            return true;
        }
    };

    /**
     * Called when {@code term} begins. The latest tick of {@code method} that began in an earlier term, or the beginning of its
     * first term; empty if nothing is recorded.
     */
    Optional<Instant> begunUntil(String method, Term term) throws Exception;

    /** Records that {@code tick} begins; false if it has begun before, or if the key has had a later term than {@code term}. */
    boolean begin(String method, Term term, Instant tick) throws Exception;
}
