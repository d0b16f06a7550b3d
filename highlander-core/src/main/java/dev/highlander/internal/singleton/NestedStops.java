package dev.highlander.internal.singleton;

import dev.highlander.time.Agenda;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Records which singletons of this JVM are closing, and which have lost their key. {@link StopRules} decides from these facts whether one
 * of them waits for another.
 */
final class NestedStops {
    // Weak, because a node on a virtual clock can be abandoned in the middle of a stop.
    private static final Set<Party> LOSING = Collections.newSetFromMap(new WeakHashMap<>());
    private static final Set<Party> CLOSING = Collections.newSetFromMap(new WeakHashMap<>());

    private NestedStops() {}

    /** One singleton, as an inner or an outer one. It records which threads have closed it, and in which order with the stops of all children. */
    static final class Party {
        private static final AtomicLong ORDER = new AtomicLong();

        private final SingletonView view;
        private final Agenda decisions;
        private final BooleanSupplier hasLostLock;
        private final Runnable hurry;
        private final Map<Thread, Long> closers = new ConcurrentHashMap<>();
        private volatile long stoppedAt;
        private volatile boolean survivesKill;

        /** Keeps a thousand losses from waking each of a thousand closes a thousand times. */
        private final AtomicBoolean isWaking = new AtomicBoolean();

        /** {@code hasLostLock} and {@code hurry} are called on {@code decisions}. */
        Party(SingletonView view, Agenda decisions, BooleanSupplier hasLostLock, Runnable hurry) {
            this.view = view;
            this.decisions = decisions;
            this.hasLostLock = hasLostLock;
            this.hurry = hurry;
        }

        void closedBy(Thread thread) {
            closers.put(thread, ORDER.incrementAndGet());
        }

        void childStops() {
            stoppedAt = ORDER.incrementAndGet();
            survivesKill = false;
        }
    }

    static synchronized void onClosing(Party inner) {
        CLOSING.add(inner);
        if (!LOSING.isEmpty()) {
            wake(inner);
        }
    }

    static synchronized void closed(Party inner) {
        CLOSING.remove(inner);
    }

    static synchronized void setLosing(Party outer, boolean isLosing) {
        if (!isLosing) {
            LOSING.remove(outer);
        } else if (LOSING.add(outer)) {
            CLOSING.forEach(NestedStops::wake);
        }
    }

    /** Call this a moment after the kill of a child that has lost its key. It does nothing if that child has ended. */
    static synchronized void afterKill(Party outer) {
        if (LOSING.contains(outer)) {
            outer.survivesKill = true;
            CLOSING.forEach(NestedStops::wake);
        }
    }

    private static void wake(Party inner) {
        if (!inner.isWaking.getAndSet(true)) {
            inner.decisions.execute(() -> {
                inner.isWaking.set(false);
                if (isAwaited(inner)) {
                    inner.hurry.run();
                }
            });
        }
    }

    /** Whether a singleton may be waiting for {@code inner}, and has no time for that. Call this on the thread of {@code inner}. */
    @SuppressWarnings("ReferenceEquality")
    static synchronized boolean isAwaited(Party inner) {
        for (Party outer : LOSING) {
            boolean sharesLoss = StopRules.sharesLoss(
                    inner.view.locks() == outer.view.locks(),
                    inner.view.locks().time() == outer.view.locks().time(),
                    inner.hasLostLock.getAsBoolean());
            if (outer != inner && sharesLoss && mayWaitFor(outer, inner)) {
                return true;
            }
        }
        return false;
    }

    private static boolean mayWaitFor(Party outer, Party inner) {
        return inner.closers.entrySet().stream()
                .map(close -> new StopRules.CloseCall(
                        outer.view.childOwns(close.getKey()),
                        close.getValue() > outer.stoppedAt,
                        outer.closers.containsKey(close.getKey())))
                .anyMatch(call -> StopRules.mayWaitFor(call, outer.survivesKill));
    }
}
