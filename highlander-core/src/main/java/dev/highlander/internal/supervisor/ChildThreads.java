package dev.highlander.internal.supervisor;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.internal.thread.Interrupts;
import dev.highlander.internal.thread.OwnedThreads;
import dev.highlander.internal.thread.ThreadDump;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.time.Instant;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A clock whose forks are the threads of one child. The child's thread factory creates them. Without a factory, they
 * are daemon threads with the child's context class loader. Agendas run none of the child's code, so they come from the
 * wrapped clock.
 */
public record ChildThreads(
        Time time,
        @Nullable ThreadFactory factory,
        @Nullable ClassLoader loader) implements Time {

    /** Returns the clock of a child. A child without a factory of its own uses the factory of its tree. */
    public static Time of(Time time, @Nullable ThreadFactory factory, @Nullable ClassLoader loader) {
        if (time instanceof ChildThreads above) {
            return new ChildThreads(above.time, factory != null ? factory : above.factory, loader);
        }
        return new ChildThreads(time, factory, loader);
    }

    /** Whether {@code time} is the system clock, with real threads. A test's clock runs the threads of its children itself. */
    @SuppressWarnings("ReferenceEquality")
    public static boolean areSystems(Time time) {
        return (time instanceof ChildThreads threads ? threads.time : time) == Time.system();
    }

    /**
     * Returns the factory of the child that {@code time} starts. Without one, makes daemon threads with the child's
     * class loader.
     */
    public static ThreadFactory of(Time time, String name) {
        if (!(time instanceof ChildThreads threads)) {
            return Daemons.factory(name);
        }
        if (threads.factory != null) {
            return threads.factory;
        }
        return work -> Daemons.thread(name, threads.loader, work);
    }

    /**
     * Makes an unstarted thread that runs {@code work}. If the factory has started the thread itself, {@code work} does
     * not run, because Highlander could neither wait for that child nor stop it.
     */
    static Thread make(ThreadFactory factory, Runnable work) {
        AtomicBoolean ours = new AtomicBoolean();
        Thread made = factory.newThread(() -> {
            if (ours.get()) {
                ThreadDump.include(Thread.currentThread());
                OwnedThreads.mark(Thread.currentThread());
                try {
                    work.run();
                } finally {
                    OwnedThreads.unmark(Thread.currentThread());
                    ThreadDump.forget(Thread.currentThread());
                }
            }
        });
        if (made == null) {
            throw new IllegalStateException(
                    "The thread factory returned null, so the task has no thread to run on. Make the factory return a thread.");
        }
        if (made.getState() != Thread.State.NEW) {
            throw new IllegalStateException("The thread factory has started the thread " + made.getName()
                    + " itself, so Highlander can't control it. Use a factory that returns unstarted threads, such as"
                    + " Thread.ofVirtual().factory().");
        }
        ours.set(true);
        return made;
    }

    @Override
    public Fork fork(String name, Runnable work) {
        if (factory == null) {
            return time.fork(name, () -> Daemons.runWith(loader, work));
        }
        Thread thread = make(factory, work);
        thread.start();
        return () -> Interrupts.send(thread);
    }

    @Override
    public long nanos() {
        return time.nanos();
    }

    @Override
    public long leap() {
        return time.leap();
    }

    @Override
    public long steps() {
        return time.steps();
    }

    @Override
    public Instant instant() {
        return time.instant();
    }

    @Override
    public Agenda agenda(String name) {
        return time.agenda(name);
    }
}
