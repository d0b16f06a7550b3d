package dev.highlander.spi;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Listeners;
import dev.highlander.lock.Subscription;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The condition of a lock service, and those who listen to it. A service that is closed stays closed. */
public final class Conditions {
    private final Listeners<Condition> listeners = new Listeners<>();
    private volatile Condition present;

    /** Begins with a condition of which nobody is told. */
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

    /** Changes the condition at once, and tells the listeners on {@code teller} if it is another one. */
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
