package dev.highlander.spi;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Listeners;
import dev.highlander.lock.Subscription;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The condition of a lock service, and its listeners. A closed service stays closed. */
public final class Conditions {
    private final Listeners<Condition> listeners = new Listeners<>();
    private volatile Condition present;
    private Condition own;
    private Optional<Problem> advice = Optional.empty();

    /** Begins with the condition {@code first}. No listener is notified. */
    public Conditions(Condition first) {
        present = first;
        own = first;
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
        change(() -> own = next, teller);
    }

    /** Sets a problem that is shown whenever the service is ready and has no problem of its own. */
    void advise(Optional<Problem> problem, Executor teller) {
        change(() -> advice = problem, teller);
    }

    private void change(Runnable change, Executor teller) {
        Condition next;
        synchronized (this) {
            change.run();
            next = own.phase() == Phase.READY && own.problem().isEmpty() ? new Condition(Phase.READY, advice) : own;
            boolean isSame = next.phase() == present.phase() && next.problem().equals(present.problem());
            if (isSame || present.phase() == Phase.CLOSED) {
                return;
            }
            present = next;
        }
        teller.execute(() -> listeners.tell(next));
    }
}
