package dev.highlander.internal.location;

import dev.highlander.Location;
import dev.highlander.Locator;
import dev.highlander.lock.Key;
import dev.highlander.lock.Listeners;
import dev.highlander.lock.Subscription;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.annotation.concurrent.GuardedBy;

/** A {@link Locator}, which {@link LocationRunner} keeps up to date. */
final class OpenLocator implements Locator {
    private final Key key;
    private final LocationRunner runner;
    private final Listeners<Location> listeners = new Listeners<>();

    @GuardedBy("this")
    private Location location;

    @GuardedBy("this")
    private boolean closed;

    OpenLocator(Key key, LocationRunner runner) {
        this.key = key;
        this.runner = runner;
        this.location = ReportedLocation.unknown(key);
    }

    /** Sets the location, and notifies the listeners on {@code teller}. Does nothing if the location is unchanged. */
    void become(ReportedLocation next, Executor teller) {
        synchronized (this) {
            if (closed || next.equals(location)) {
                return;
            }
            location = next;
            notifyAll();
        }
        if (listeners.areThere()) {
            teller.execute(() -> listeners.tell(next));
        }
    }

    @Override
    public Key key() {
        return key;
    }

    @Override
    public synchronized Location location() {
        return location;
    }

    @Override
    public synchronized Optional<Location> await(Predicate<? super Location> wanted, Duration max)
            throws InterruptedException {
        long end = Time.plus(Time.system().nanos(), TimeUnit.NANOSECONDS.convert(max));
        while (!wanted.test(location)) {
            long left = end - Time.system().nanos();
            if (left <= 0 || closed) {
                return Optional.empty();
            }
            wait(left / 1_000_000, (int) (left % 1_000_000));
        }
        return Optional.of(location);
    }

    @Override
    public void refresh() {
        runner.refresh(this);
    }

    @Override
    public Subscription listen(Consumer<? super Location> listener) {
        return listeners.listen(listener);
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        runner.close(this);
    }
}
