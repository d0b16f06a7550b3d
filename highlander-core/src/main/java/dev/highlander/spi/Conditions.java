package dev.highlander.spi;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Listeners;
import dev.highlander.lock.Subscription;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The condition of a lock service, and its listeners. A closed service stays closed. */
public final class Conditions {
    private final Listeners<Condition> listeners = new Listeners<>();
    private volatile Condition present;

    /** Begins with the condition {@code first}. No listener is notified. */
    public Conditions(Condition first) {
        present = first;
    }

    public Condition present() {
        return present;
    }

    /** Adds a listener, as {@link dev.highlander.lock.Locks#listen} does. */
    public Subscription listen(Consumer<Condition> listener) {
        return listeners.listen(listener);
    }

    /** Sets the condition at once. If it has changed, notifies the listeners on {@code teller}. */
    public void become(Condition next, Executor teller) {
        synchronized (this) {
            boolean isSame = next.phase() == present.phase() && next.problem().equals(present.problem());
            if (isSame || present.phase() == Phase.CLOSED) {
                return;
            }
            present = next;
        }
        teller.execute(() -> listeners.tell(next));
    }
}
