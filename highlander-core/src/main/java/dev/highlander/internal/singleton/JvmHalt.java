package dev.highlander.internal.singleton;

import dev.highlander.WhenStuck;
import dev.highlander.internal.supervisor.RunningCommands;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.internal.thread.ThreadDump;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Kills the commands of this JVM and halts it, without shutdown hooks. Tests replace it. */
public interface JvmHalt {
    /** How long a halt waits for the search for descendants. With the last signals, it is at most 500 ms late. */
    long SEARCH_MILLIS = 400;

    /** Begins to collect the stacks of the stuck threads. The result prints the reason for a halt, and a thread dump. Neither call blocks. */
    Consumer<String> prepare(Predicate<Thread> isStuck);

    /** Begins to halt; returns at once, since a halt can take long and other children still have to be stopped. */
    void now();

    /** Whether a halt would have commands to kill. */
    default boolean hasCommands() {
        return false;
    }

    /** Kills the commands ahead of a halt, so that they do not delay it. Returns at once. */
    default void killCommands() {}

    /** Returns the implementation that really halts. */
    static JvmHalt real() {
        return new JvmHalt() {
            @Override
            public Consumer<String> prepare(Predicate<Thread> isStuck) {
                ThreadDump dump = new ThreadDump(isStuck);
                startIfPossible("highlander-stuck-stacks", dump::collect);
                return why -> startIfPossible("highlander-thread-dump", new Announcement(why, dump));
            }

            @Override
            public boolean hasCommands() {
                return RunningCommands.any();
            }

            @Override
            public void killCommands() {
                Daemons.shared("highlander-kill", RunningCommands::kill).start();
            }

            @Override
            public void now() {
                try {
                    Daemons.shared("highlander-halt", JvmHalt::killAndHalt).start();
                } catch (OutOfMemoryError _) { // no new thread is available, so halt on this one
                    killAndHalt();
                }
            }
        };
    }

    private static void startIfPossible(String name, Runnable work) {
        try {
            Daemons.shared(name, work).start();
        } catch (OutOfMemoryError _) {
            // No thread is available. The stuck child has been reported, and the halt must follow without a dump.
        }
    }

    private static void killAndHalt() {
        try {
            killInTime();
        } finally {
            Runtime.getRuntime().halt(WhenStuck.EXIT_STATUS);
        }
    }

    private static void killInTime() {
        try {
            Thread killer = Daemons.shared("highlander-kill", RunningCommands::killForGood);
            killer.start();
            killer.join(SEARCH_MILLIS);
        } catch (OutOfMemoryError | InterruptedException _) { // no thread can limit the time, so wait for nothing
            RunningCommands.killListed();
        } finally {
            RunningCommands.killWithoutList();
        }
    }

    /** Not a lambda, because linking one takes milliseconds, just before the halt. */
    record Announcement(String why, ThreadDump dump) implements Runnable {
        @Override
        public void run() {
            System.err.println("Highlander is about to halt this JVM: " + why);
            dump.print(System.err);
        }
    }
}
