package dev.highlander.spring.internal.actuator;

import dev.highlander.SingletonListener;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.lock.Key;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers the latest transition of each open singleton. */
public final class LastTransitions implements SingletonListener {
    private final Map<Key, Transition> last = new ConcurrentHashMap<>();

    @Override
    public void changed(Transition transition) {
        last.compute(transition.key(), (_, _) -> transition.to() == State.CLOSED ? null : transition);
    }

    public Optional<Transition> of(Key key) {
        return Optional.ofNullable(last.get(key));
    }
}
