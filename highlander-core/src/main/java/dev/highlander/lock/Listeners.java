package dev.highlander.lock;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A list of listeners, for authors of lock services. Methods may be called from any thread.
 *
 * <p>A listener that is added during the delivery of an event may miss that event, but gets the next. A listener gets
 * no event that is delivered after its subscription is closed. If a listener throws, the exception is logged and the
 * other listeners still run.
 *
 * @param <E> the events
 */
public final class Listeners<E> {
    private static final System.Logger LOG = System.getLogger("dev.highlander");

    /** Copied at each change, by one thread at a time. */
    private volatile List<Place<E>> places = List.of();

    /** Makes an empty list. */
    public Listeners() {}

    /** Adds a listener. A listener that is added twice is called twice. */
    public Subscription listen(Consumer<? super E> listener) {
        Place<E> place = new Place<>(Objects.requireNonNull(listener, "listener"));
        synchronized (this) {
            places = Stream.concat(places.stream(), Stream.of(place)).toList();
        }
        return () -> {
            place.closed = true;
            remove(place);
        };
    }

    private synchronized void remove(Place<E> place) {
        places = places.stream().filter(one -> one != place).toList();
    }

    /** Whether there is at least one listener. */
    public boolean areThere() {
        return !places.isEmpty();
    }

    /** Calls all listeners on the calling thread, in the order in which they were added. */
    public void tell(E event) {
        for (Place<E> place : places) {
            if (place.closed) {
                continue; // the subscription was closed while an earlier listener ran
            }
            try {
                place.listener.accept(event);
            } catch (Throwable t) {
                LOG.log(Level.WARNING, "A listener failed while handling " + event, t);
            }
        }
    }

    /** An entry in the list. Entries are compared by identity, because a listener may be equal to another. */
    private static final class Place<E> {
        private final Consumer<? super E> listener;
        private volatile boolean closed;

        Place(Consumer<? super E> listener) {
            this.listener = listener;
        }
    }
}
