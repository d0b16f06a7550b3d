package dev.highlander.internal.job.schedule;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The jobs of one node that want to begin a run, in the order of their arrival. Only the first few may reserve their keys and write their
 * records. So if a thousand are due together, each one decides about its tick when its turn has come, and a stop or a crash leaves the
 * waiting ticks to the next holder. Times are in nanoseconds.
 */
public final class JobQueue<J> {
    /** How many jobs may begin together. */
    public static final int WIDTH = 16;

    /** A longer wait in the queue is an overload, and a longer wait for any answer is an outage. */
    private static final long TIMEOUT_NANOS = 10_000_000_000L;

    private final Map<J, Long> arrivals = new LinkedHashMap<>();
    private long answersSince;
    private long answeredAt = Long.MIN_VALUE;

    public boolean admits(J job) {
        return arrivals.size() < WIDTH || first().contains(job);
    }

    public List<J> first() {
        return arrivals.keySet().stream().limit(WIDTH).toList();
    }

    public void enter(J job, long now) {
        arrivals.putIfAbsent(job, now);
    }

    /** Returns the job that is admitted in the place of {@code job}. */
    public Optional<J> leave(J job) {
        boolean makesRoom = arrivals.size() > WIDTH && admits(job);
        arrivals.remove(job);
        return makesRoom ? Optional.of(first().get(WIDTH - 1)) : Optional.empty();
    }

    /** Reports that the store has answered a write of any job. */
    public void answered(long now) {
        answersSince = hasMovedSince(now - TIMEOUT_NANOS) ? answersSince : now;
        answeredAt = now;
    }

    public boolean hasMovedSince(long time) {
        return answeredAt > time;
    }

    /** Whether a job has waited long, although the store has answered all the while. */
    public boolean isBehind(long now) {
        long oldest = arrivals.values().stream().findFirst().orElse(now);
        return hasMovedSince(now - TIMEOUT_NANOS) && now - Math.max(oldest, answersSince) > TIMEOUT_NANOS;
    }
}
