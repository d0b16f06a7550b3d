package dev.highlander.spring.internal.singleton;

import dev.highlander.Reason;
import dev.highlander.SingletonListener;
import dev.highlander.Transition;
import dev.highlander.lock.Key;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Logs once what to do about a singleton that can't be started. Such a failure can't abort the application's start, because it
 * happens later, on the instance that is granted the key.
 */
public final class StartFailureLog implements SingletonListener {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private final Set<Key> told = ConcurrentHashMap.newKeySet();

    @Override
    public void changed(Transition transition) {
        if (transition.reason() == Reason.STARTED) {
            told.remove(transition.key());
        } else if (transition.reason() == Reason.START_FAILED && told.add(transition.key())) {
            LOG.log(Level.ERROR, description(transition));
        }
    }

    static String description(Transition failed) {
        return "The singleton " + failed.key() + " could not be started on this instance: "
                + failed.cause().map(Throwable::toString).orElse("no reason was given")
                + ". It does not run now. All instances keep trying, including this one. Fix the cause of the failure. The rest of the application goes on, and its"
                + " health does not fail for this: see /actuator/highlander, and the metric highlander.transitions with the"
                + " reason start_failed.";
    }
}
