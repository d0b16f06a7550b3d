package dev.highlander.internal.singleton;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the close of one singleton from causing the halt of another. A child that has lost its key has 3 s to end, and may have to close
 * an inner singleton first, whose reserved run would take its grace and then wait for the lock service.
 *
 * <p>Any code can nest singletons, on any thread, so only the calls of {@code close} show the nesting. A closing singleton hurries if
 * another one stops for a loss that it shares, and that one's child may have closed it. Otherwise the closing singleton keeps its grace,
 * unless that child survives its kill. The child may then be waiting for an unknown thread that has called {@code close}, and the JVM halts
 * if the child does not end.
 */
final class NestedStops {
    private static final Set<SingletonRunner> LOSING = new HashSet<>();
    private static final Set<SingletonRunner> CLOSING = new HashSet<>();

    /** Keeps a thousand losses from waking each of a thousand closes a thousand times. */
    private static final Set<SingletonRunner> WOKEN = new HashSet<>();

    private NestedStops() {}

    /** Records which threads have closed a singleton, and in which order with the stops of all children. */
    static final class Clues {
        private static final AtomicLong ORDER = new AtomicLong();

        private final Map<Thread, Long> closers = new ConcurrentHashMap<>();
        private volatile long stoppedAt;
        private volatile boolean survivesKill;

        void closedBy(Thread thread) {
            closers.put(thread, ORDER.incrementAndGet());
        }

        void childStops() {
            stoppedAt = ORDER.incrementAndGet();
            survivesKill = false;
        }
    }

    /**
     * A child may close an inner singleton on its own thread at any time, or on any thread once it has to stop. A thread that has closed
     * both singletons, such as a shutdown hook, stands outside of both.
     */
    private static boolean mayHaveClosed(SingletonRunner outer, SingletonRunner inner) {
        return inner.nesting.closers.entrySet().stream()
                .anyMatch(close -> outer.childOwns(close.getKey())
                        || ((outer.nesting.survivesKill || close.getValue() > outer.nesting.stoppedAt)
                                && !outer.nesting.closers.containsKey(close.getKey())));
    }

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

    /** Call this a moment after the kill of a child that has lost its key. It does nothing if that child has ended. */
    static synchronized void afterKill(SingletonRunner outer) {
        if (LOSING.contains(outer)) {
            outer.nesting.survivesKill = true;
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
            if (outer != inner && sharesLoss && mayHaveClosed(outer, inner)) {
                return true;
            }
        }
        return false;
    }
}
