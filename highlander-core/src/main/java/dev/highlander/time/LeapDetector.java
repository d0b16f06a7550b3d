package dev.highlander.time;

/**
 * Adds up how far the wall clock jumps ahead of the monotonic clock from one reading to the next.
 *
 * <p>Differences below {@link #NOISE_NANOS} come from the wall clock's resolution, from scheduling between two readings, or from
 * slewing. They are ignored, because they would add up.
 */
final class LeapDetector {
    static final long NOISE_NANOS = 50_000_000L;

    private boolean looked;
    private long lastMonotonic;
    private long lastWall;
    private long total;

    /** Records a reading of both clocks in nanoseconds, and returns the sum of all jumps so far. */
    synchronized long observe(long monotonic, long wall) {
        if (looked && monotonic < lastMonotonic) {
            return total; // another thread has recorded a later reading meanwhile
        }
        long jump = (wall - lastWall) - (monotonic - lastMonotonic);
        if (looked && jump > NOISE_NANOS) {
            total = Time.plus(total, jump);
        }
        looked = true;
        lastMonotonic = monotonic;
        lastWall = wall;
        return total;
    }
}
