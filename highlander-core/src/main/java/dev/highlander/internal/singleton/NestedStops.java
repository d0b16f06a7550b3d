package dev.highlander.internal.singleton;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Records which singletons of this JVM are closing, and which have lost their key. {@link StopRules} decides from these facts whether one
 * of them waits for another.
 */
final class NestedStops {
    private static final Set<SingletonRunner> LOSING = new HashSet<>();
    private static final Set<SingletonRunner> CLOSING = new HashSet<>();

    private NestedStops() {}

    /** Records which threads have closed a singleton, and in which order with the stops of all children. */
    static final class CloseCalls {
        private static final AtomicLong ORDER = new AtomicLong();

        private final Map<Thread, Long> closers = new ConcurrentHashMap<>();
        private volatile long stoppedAt;
        private volatile boolean survivesKill;

        /** Keeps a thousand losses from waking each of a thousand closes a thousand times. */
        private final AtomicBoolean isWaking = new AtomicBoolean();

        void closedBy(Thread thread) {
            closers.put(thread, ORDER.incrementAndGet());
        }

        void childStops() {
            stoppedAt = ORDER.incrementAndGet();
            survivesKill = false;
        }
    }

    static synchronized void onClosing(SingletonRunner inner) {
        CLOSING.add(inner);
        if (!LOSING.isEmpty()) {
            wake(inner);
        }
    }

    static synchronized void closed(SingletonRunner inner) {
        CLOSING.remove(inner);
    }

    static synchronized void setLosing(SingletonRunner outer, boolean isLosing) {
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
        if (!inner.nesting.isWaking.getAndSet(true)) {
            inner.decisions().execute(() -> {
                inner.nesting.isWaking.set(false);
                if (isAwaited(inner)) {
                    inner.hurry();
                }
            });
        }
    }

    /** Whether a singleton may be waiting for {@code inner}, and has no time for that. Call this on the thread of {@code inner}. */
    static synchronized boolean isAwaited(SingletonRunner inner) {
        for (SingletonRunner outer : LOSING) {
            boolean sharesLoss = StopRules.sharesLoss(
                    inner.locks() == outer.locks(),
                    inner.locks().time() == outer.locks().time(),
                    inner.hasLostLock());
            if (outer != inner && sharesLoss && mayWaitFor(outer, inner)) {
                return true;
            }
        }
        return false;
    }

    private static boolean mayWaitFor(SingletonRunner outer, SingletonRunner inner) {
        return inner.nesting.closers.entrySet().stream()
                .map(close -> new StopRules.CloseCall(
                        outer.childOwns(close.getKey()),
                        close.getValue() > outer.nesting.stoppedAt,
                        outer.nesting.closers.containsKey(close.getKey())))
                .anyMatch(call -> StopRules.mayWaitFor(call, outer.nesting.survivesKill));
    }
}
