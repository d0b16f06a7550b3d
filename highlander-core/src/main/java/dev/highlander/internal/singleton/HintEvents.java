package dev.highlander.internal.singleton;

import dev.highlander.internal.singleton.SingletonMachine.Event;
import dev.highlander.lock.Loss;

/** All that {@link Hints} may do to a singleton. None of it grants a key or extends a lease, so a wrong hint never causes a second copy. */
public interface HintEvents {
    /** Call this on the decisions thread. */
    void send(Event.Hint event);

    /** Treats the key as lost, if it is held. Any thread may call this. */
    void lose(Loss why);

    /** The cause, if the present hold is lost. */
    Loss loss();
}
