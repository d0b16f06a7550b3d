package dev.highlander.cluster.internal.protocol;

import dev.highlander.spi.Moment;
import java.util.ArrayList;
import java.util.List;

/** Steps a machine by hand. Events go in one by one, and a test looks at the actions later. */
final class Steps {
    interface Machine {
        List<Action> on(List<Event> events, Moment now);
    }

    private final Machine machine;
    private final List<Event> waiting = new ArrayList<>();
    private final List<Action> actions = new ArrayList<>();

    Steps(Machine machine) {
        this.machine = machine;
    }

    /** Adds an event that the machine gets together with the next one. */
    void next(Event event) {
        waiting.add(event);
    }

    void at(Moment now, Event event) {
        waiting.add(event);
        actions.addAll(machine.on(List.copyOf(waiting), now));
        waiting.clear();
    }

    void at(double seconds, Event event) {
        at(Cast.at(seconds), event);
    }

    /** Returns all actions since the last call. */
    List<Action> take(double seconds) {
        actions.addAll(machine.on(List.copyOf(waiting), Cast.at(seconds)));
        waiting.clear();
        List<Action> taken = List.copyOf(actions);
        actions.clear();
        return taken;
    }
}
