package dev.highlander.spring.internal.scheduled;

import dev.highlander.Term;
import java.time.Instant;
import java.util.Optional;

/** Records which ticks of cron schedules have begun, on any instance. */
public interface Ticks {
    /**
     * Records nothing, and lets every tick begin.
     *
     * @param why the cause and its remedy, in whole sentences
     */
    record None(String why) implements Ticks {
        @Override
        public Optional<Instant> begunUntil(String method, Term term) {
            return Optional.empty();
        }

        @Override
        public boolean begin(String method, Term term, Instant tick) {
            return true;
        }
    }

    /**
     * Called when {@code term} begins. Returns the latest tick of {@code method} that began in an earlier term, or the start of
     * the first term if no tick has begun. Empty if nothing is recorded.
     */
    Optional<Instant> begunUntil(String method, Term term) throws Exception;

    /**
     * Records that {@code tick} begins. Returns false if it has begun before, or if the key has had a later term than {@code
     * term}.
     */
    boolean begin(String method, Term term, Instant tick) throws Exception;
}
