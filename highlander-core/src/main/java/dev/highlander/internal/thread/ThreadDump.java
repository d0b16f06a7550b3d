package dev.highlander.internal.thread;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Prints the threads of this JVM before a halt. The halt does not wait for it, and may be only 35 ms away. So the dump prints each thread
 * as soon as it has that stack, and uses no lambdas, which take milliseconds to link.
 */
public final class ThreadDump {
    /** The threads of children that may be virtual, because Java lists only platform threads. */
    private static final Set<Thread> INCLUDED = ConcurrentHashMap.newKeySet();

    private static final AtomicBoolean PRINTS_OTHERS = new AtomicBoolean();

    private ThreadDump() {}

    /** Makes dumps show {@code thread} even if it is virtual, until {@link #forget}. Returns false if they show it already. */
    public static boolean include(Thread thread) {
        return INCLUDED.add(thread);
    }

    public static void forget(Thread thread) {
        INCLUDED.remove(thread);
    }

    /** Whether a stuck thread is virtual and ready to run, but has no carrier. Java shows that only in the thread's text. */
    public static boolean lacksCarrier(Predicate<Thread> isStuck) {
        for (Thread thread : INCLUDED) {
            if (isStuck.test(thread) && thread.toString().endsWith("]/runnable")) {
                return true;
            }
        }
        return false;
    }

    /** Prints the stuck threads to standard error, and then all others, unless another dump is just printing those. */
    public static void print(Predicate<Thread> isStuck) {
        Set<Thread> others = new LinkedHashSet<>();
        for (Thread thread : all()) {
            if (isStuck.test(thread)) {
                print(thread, " (stuck)");
            } else {
                others.add(thread);
            }
        }
        if (!PRINTS_OTHERS.getAndSet(true)) {
            try {
                for (Thread thread : others) {
                    print(thread, "");
                }
            } finally {
                PRINTS_OTHERS.set(false);
            }
        }
    }

    private static void print(Thread thread, String remark) {
        StringBuilder text = new StringBuilder("\"" + thread.getName() + "\" " + thread.getState() + remark + "\n");
        for (StackTraceElement frame : thread.getStackTrace()) {
            text.append("    at ").append(frame).append('\n');
        }
        System.err.print(text);
        System.err.flush();
    }

    /** Avoids {@link Thread#getAllStackTraces}, which stops the JVM, and so its halt, until it has every stack. */
    private static Set<Thread> all() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] platform = new Thread[2 * root.activeCount()];
        Set<Thread> all = new LinkedHashSet<>(Arrays.asList(platform).subList(0, root.enumerate(platform)));
        all.addAll(INCLUDED);
        return all;
    }
}
