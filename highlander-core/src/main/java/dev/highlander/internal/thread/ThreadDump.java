package dev.highlander.internal.thread;

import java.io.PrintStream;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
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
    private static final String STUCK = " (stuck)";

    private final Predicate<Thread> isStuck;
    private final List<String> collected = new CopyOnWriteArrayList<>();

    public ThreadDump(Predicate<Thread> isStuck) {
        this.isStuck = isStuck;
    }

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

    /** Takes the stacks of the stuck threads ahead of time, because a busy machine may be too slow for that just before the halt. */
    public void collect() {
        for (Thread thread : all()) {
            if (isStuck.test(thread)) {
                collected.add(stackOf(thread, STUCK));
            }
        }
    }

    /**
     * Prints the stacks collected so far, and those of stuck threads that are missing or have moved on. All other threads follow, unless
     * another dump is just printing those.
     */
    public void print(PrintStream out) {
        List<String> early = List.copyOf(collected);
        for (String stack : early) {
            write(stack, out);
        }
        Set<Thread> others = new LinkedHashSet<>();
        for (Thread thread : all()) {
            if (isStuck.test(thread)) {
                String stack = stackOf(thread, STUCK);
                if (!early.contains(stack)) {
                    write(stack, out);
                }
            } else {
                others.add(thread);
            }
        }
        if (!PRINTS_OTHERS.getAndSet(true)) {
            try {
                for (Thread thread : others) {
                    write(stackOf(thread, ""), out);
                }
            } finally {
                PRINTS_OTHERS.set(false);
            }
        }
    }

    private static String stackOf(Thread thread, String remark) {
        StringBuilder text = new StringBuilder("\"" + thread.getName() + "\" " + thread.getState() + remark + "\n");
        for (StackTraceElement frame : thread.getStackTrace()) {
            text.append("    at ").append(frame).append('\n');
        }
        return text.toString();
    }

    private static void write(String stack, PrintStream out) {
        out.print(stack);
        out.flush();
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
