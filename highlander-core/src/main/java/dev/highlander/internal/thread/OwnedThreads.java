package dev.highlander.internal.thread;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells in constant time that no child owns a thread, so that a web request need not ask each of a thousand singletons. Highlander marks
 * the threads that its own children may own. Only other children are asked.
 */
public final class OwnedThreads {
    private static final Map<Thread, Mark> MARKS = new ConcurrentHashMap<>();
    private static final Map<Object, Predicate<Thread>> OTHER_CHILDREN = new ConcurrentHashMap<>();

    /** A child that owns only marked threads, apart from those of its own children. */
    public interface Marking {}

    /** Says that a child may own a thread. */
    public static final class Mark {
        private int count;

        /** The owner that the last search has found, to be asked first. Only the marked thread uses it. */
        public @Nullable Object lastOwner;
    }

    private OwnedThreads() {}

    /** Each call needs one of {@link #unmark}. */
    public static synchronized void mark(Thread thread) {
        Mark mark = MARKS.get(thread);
        if (mark == null) {
            mark = new Mark();
            MARKS.put(thread, mark);
        }
        mark.count++;
    }

    public static synchronized void unmark(Thread thread) {
        Mark mark = MARKS.get(thread);
        if (mark != null && --mark.count == 0) {
            MARKS.remove(thread);
        }
    }

    /** Asks {@code owns} about each unmarked thread, until {@code child} is {@linkplain #forget forgotten}. */
    public static void ask(Object child, Predicate<Thread> owns) {
        OTHER_CHILDREN.put(child, owns);
    }

    public static void forget(Object child) {
        OTHER_CHILDREN.remove(child);
    }

    /** Null if no child owns {@code thread}. */
    public static @Nullable Mark markOf(Thread thread) {
        Mark mark = MARKS.get(thread);
        if (mark != null || OTHER_CHILDREN.isEmpty()) {
            return mark;
        }
        return OTHER_CHILDREN.values().stream().anyMatch(owns -> owns.test(thread)) ? new Mark() : null;
    }
}
