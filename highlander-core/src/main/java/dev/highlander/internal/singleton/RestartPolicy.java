package dev.highlander.internal.singleton;

import dev.highlander.internal.singleton.SingletonMachine.Next;
import dev.highlander.internal.singleton.SingletonMachine.Restarts;
import dev.highlander.internal.supervisor.RestartWindow;
import dev.highlander.supervisor.Backoff;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Restart;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.function.DoubleSupplier;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Decides what follows when a singleton's child has ended by itself: a restart in place, a restart after a wait, or a
 * time to stand aside.
 *
 * <p>All runs of a wrapped child in this JVM share one policy, so that restarts by its supervisor count too.
 */
public final class RestartPolicy implements Restarts {
    /**
     * The limit on restarts.
     *
     * @param max the number of restarts that are allowed within the window
     * @param windowNanos the time in which restarts are counted
     * @param inPlace whether restarts happen here, under the same term
     * @param standAsideNanos how long the key is left to other nodes when the limit is exceeded; 0 for not at all
     */
    public record Intensity(int max, long windowNanos, boolean inPlace, long standAsideNanos) {}

    private final Restart when;
    private final Intensity intensity;
    private final @Nullable Backoff backoff;
    private final DoubleSupplier random;

    @GuardedBy("this")
    private @Nullable RestartWindow restarts; // created at the first restart: most keys never have one

    @GuardedBy("this")
    private int inARow;

    @GuardedBy("this")
    private boolean stoodAside;

    private RestartPolicy(Restart when, Intensity intensity, @Nullable Backoff backoff, DoubleSupplier random) {
        this.when = when;
        this.intensity = intensity;
        this.backoff = backoff;
        this.random = random;
    }

    /** Converts a time to stand aside to nanoseconds. Throws if it is out of range. */
    public static long nanosAside(Duration howLong) {
        if (howLong.isNegative() || howLong.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("A time of " + DurationText.of(howLong)
                    + " to stand aside is out of range. Use a time between zero and one day.");
        }
        return howLong.toNanos();
    }

    /**
     * Returns the policy of a started child, which is restarted for ever, with backoff. {@code random} gives numbers in
     * [0, 1).
     */
    public static RestartPolicy started(Restart when, Intensity intensity, Backoff backoff, DoubleSupplier random) {
        return new RestartPolicy(when, intensity, backoff, random);
    }

    /** Returns the policy of a wrapped child, whose supervisor is notified when the child ends. */
    public static RestartPolicy wrapped(Restart when, Intensity intensity) {
        return new RestartPolicy(when, intensity, null, () -> 0);
    }

    @Override
    public synchronized Next after(Exit exit, long ranFor, long now) {
        if (!when.after(exit)) {
            return new Next.Over(false);
        }
        ran(ranFor);
        return backoff == null ? underASupervisor(now) : forEver(backoff, now);
    }

    @Override
    public synchronized void ran(long ranFor) {
        if (ranFor
                >= (backoff == null ? intensity.standAsideNanos : backoff.max().toNanos())) {
            inARow = 0;
            stoodAside = false;
        }
    }

    @GuardedBy("this")
    private boolean isOneTooMany(long now) {
        RestartWindow present = restarts == null ? new RestartWindow(intensity.max, intensity.windowNanos) : restarts;
        restarts = present;
        return present.isOneTooMany(now);
    }

    @GuardedBy("this")
    private Next underASupervisor(long now) {
        if (!isOneTooMany(now)) {
            return intensity.inPlace ? new Next.InPlace() : new Next.Over(false);
        }
        restarts = null;
        if (intensity.standAsideNanos == 0 || stoodAside) {
            return new Next.Over(true);
        }
        stoodAside = true;
        return new Next.Aside(intensity.standAsideNanos);
    }

    @GuardedBy("this")
    private Next forEver(Backoff waits, long now) {
        boolean tooMany = isOneTooMany(now);
        if (intensity.inPlace && !tooMany) {
            return new Next.InPlace();
        }
        restarts = null;
        long wait = waits.nanos(inARow++, random.getAsDouble());
        boolean loop = intensity.inPlace || inARow > intensity.max;
        return loop && intensity.standAsideNanos > 0
                ? new Next.Aside(Math.max(wait, intensity.standAsideNanos))
                : new Next.Later(wait);
    }
}
