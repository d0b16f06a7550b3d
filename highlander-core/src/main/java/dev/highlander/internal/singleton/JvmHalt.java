package dev.highlander.internal.singleton;

import dev.highlander.WhenStuck;
import dev.highlander.internal.thread.Daemons;

/** Halts this JVM, without shutdown hooks. Tests replace it. */
public interface JvmHalt {
    /** Writes a thread dump for later diagnosis. Returns at once. */
    void prepare(String why);

    /** Begins to halt; returns at once, since a halt can take long and other children still have to be stopped. */
    void now();

    /** Returns the implementation that really halts. */
    static JvmHalt real() {
        return new JvmHalt() {
            @Override
            public void prepare(String why) {
                Daemons.shared("highlander-thread-dump", () -> printThreads(why))
                        .start();
            }

            @Override
            public void now() {
                try {
                    Daemons.shared("highlander-halt", () -> Runtime.getRuntime().halt(WhenStuck.EXIT_STATUS))
                            .start();
                } catch (OutOfMemoryError e) { // no new thread is available, so halt on this one
                    Runtime.getRuntime().halt(WhenStuck.EXIT_STATUS);
                }
            }
        };
    }

    private static void printThreads(String why) {
        System.err.println(
                "Highlander is about to halt this JVM: " + why); // first, because the halt may cut the dump short
        StringBuilder text = new StringBuilder();
        Thread.getAllStackTraces().forEach((thread, frames) -> {
            text.append("\"" + thread.getName() + "\" " + thread.getState() + "\n");
            for (StackTraceElement frame : frames) {
                text.append("    at " + frame + "\n");
            }
        });
        System.err.print(text);
        System.err.flush();
    }
}
