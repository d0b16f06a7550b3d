package dev.highlander.internal.singleton;

import java.util.HashSet;
import java.util.Set;

/**
 * Keeps the close of one singleton from causing the halt of another. A child that has lost its key has 3 s to end, and may have to close
 * an inner singleton first, whose reserved run would take its grace and then wait for the lock service.
 *
 * <p>Any code can nest singletons, on any thread, so the nesting is unknown. A closing singleton therefore hurries whenever another one
 * stops for a loss that it shares.
 */
final class NestedStops {
    private static final Set<SingletonRunner> LOSING = new HashSet<>();
    private static final Set<SingletonRunner> CLOSING = new HashSet<>();

    /** Keeps a thousand losses from waking each of a thousand closes a thousand times. */
    private static final Set<SingletonRunner> WOKEN = new HashSet<>();

    private NestedStops() {}

    static synchronized void closes(SingletonRunner inner) {
        CLOSING.add(inner);
        if (!LOSING.isEmpty()) {
            wake(inner);
        }
    }

    static synchronized void closed(SingletonRunner inner) {
        CLOSING.remove(inner);
        WOKEN.remove(inner);
    }

    static synchronized void loses(SingletonRunner outer, boolean isLosing) {
        if (!isLosing) {
            LOSING.remove(outer);
        } else if (LOSING.add(outer)) {
            CLOSING.forEach(NestedStops::wake);
        }
    }

    private static void wake(SingletonRunner inner) {
        if (WOKEN.add(inner)) {
            inner.decisions().execute(inner::hurryIfAwaited);
        }
    }

    /** Whether a singleton may be waiting for {@code inner}, and has no time for that. Call this on the thread of {@code inner}. */
    static synchronized boolean isAwaited(SingletonRunner inner) {
        WOKEN.remove(inner);
        for (SingletonRunner outer : LOSING) {
            boolean sharesLoss = inner.locks() == outer.locks()
                    || (inner.hasLostLock()
                            && inner.locks().time() == outer.locks().time());
            if (outer != inner && sharesLoss) {
                return true;
            }
        }
        return false;
    }
}
