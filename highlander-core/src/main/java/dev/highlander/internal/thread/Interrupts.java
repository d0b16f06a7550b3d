package dev.highlander.internal.thread;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends the interrupts with which Highlander stops work. An interrupt closes the socket on which a virtual thread waits, so a graceful stop
 * would break its statement. Such a thread can therefore hold these interrupts back during a call, and gets them afterwards, when a platform
 * thread would notice them too. The application's own interrupts act as in plain code.
 */
public final class Interrupts {
    /** The virtual threads that hold interrupts back, each with whether one is due. */
    private static final Map<Thread, Boolean> HOLDING = new ConcurrentHashMap<>();

    /** The virtual threads whose interrupt status is Highlander's. */
    private static final Set<Thread> STOPPED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private Interrupts() {}

    public static void send(Thread thread) {
        if (!thread.isVirtual()) {
            thread.interrupt();
            return;
        }
        STOPPED.add(thread);
        HOLDING.compute(thread, (_, isDue) -> {
            if (isDue == null) {
                thread.interrupt(); // under the lock of the entry, so that no call begins meanwhile
                return null;
            }
            return true;
        });
    }

    /** Also hides an interrupt that the current thread has got already. If this returns true, {@link #letThrough} must follow. */
    public static boolean holdBack() {
        Thread thread = Thread.currentThread();
        if (!thread.isVirtual() || HOLDING.putIfAbsent(thread, false) != null) {
            return false;
        }
        if (thread.isInterrupted() && STOPPED.contains(thread)) {
            HOLDING.computeIfPresent(thread, (_, _) -> Thread.interrupted());
        }
        return true;
    }

    /** Any thread may call this, also more than once. */
    public static void letThrough(Thread thread) {
        HOLDING.computeIfPresent(thread, (_, isDue) -> {
            if (isDue) {
                thread.interrupt();
            }
            return null;
        });
    }

    /** Whether the current thread is interrupted, or holds an interrupt back. */
    public static boolean isPending() {
        Thread thread = Thread.currentThread();
        return HOLDING.getOrDefault(thread, false) || thread.isInterrupted();
    }
}
