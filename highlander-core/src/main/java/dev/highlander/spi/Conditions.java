package dev.highlander.spi;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Listeners;
import dev.highlander.lock.Subscription;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The condition of a lock service, and its listeners. A closed service stays closed. */
public final class Conditions {
    private final Listeners<Condition> listeners = new Listeners<>();
    private volatile Condition present;
    private Condition own;
    private volatile List<Problem> problems;
    private final Map<Object, List<Problem>> warnings = new LinkedHashMap<>();

    /** Begins with the condition {@code first}. No listener is notified. */
    public Conditions(Condition first) {
        present = first;
        own = first;
        problems = first.problem().stream().toList();
    }

    public Condition present() {
        return present;
    }

    /** All present problems, as {@link dev.highlander.lock.Locks#problems} returns them. */
    public List<Problem> problems() {
        return problems;
    }

    /** Adds a listener, as {@link dev.highlander.lock.Locks#listen} does. */
    public Subscription listen(Consumer<Condition> listener) {
        return listeners.listen(listener);
    }

    /** Sets the condition at once. If it has changed, notifies the listeners on {@code teller}. */
    public void become(Condition next, Executor teller) {
        change(() -> own = next, teller);
    }

    /**
     * Replaces the warnings that {@code source} gave before. They count while the service is ready. The condition has the first of
     * them, unless it has a problem of its own.
     */
    public void warn(Object source, List<Problem> found, Executor teller) {
        change(() -> warnings.put(source, List.copyOf(found)), teller);
    }

    private void change(Runnable change, Executor teller) {
        Condition next;
        synchronized (this) {
            change.run();
            Set<Problem> distinct = new LinkedHashSet<>();
            own.problem().ifPresent(distinct::add);
            if (own.phase() == Phase.READY) {
                warnings.values().forEach(distinct::addAll);
            }
            List<Problem> all = List.copyOf(distinct);
            boolean isSame = own.phase() == present.phase() && all.equals(problems);
            if (isSame || present.phase() == Phase.CLOSED) {
                return;
            }
            next = new Condition(own.phase(), all.stream().findFirst());
            problems = all;
            present = next;
        }
        teller.execute(() -> listeners.tell(next));
    }
}
