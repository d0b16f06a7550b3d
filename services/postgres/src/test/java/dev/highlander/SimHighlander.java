package dev.highlander;

import dev.highlander.internal.node.OpenSingletons;
import dev.highlander.internal.singleton.JvmHalt;
import dev.highlander.lock.Locks;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;

/** What a simulation of whole nodes needs to set in {@link Highlander} beside what users set. */
public final class SimHighlander {
    private SimHighlander() {}

    /** With jitter from {@code random}, and a process that {@code halt} begins to end. */
    public static Highlander with(Locks locks, DoubleSupplier random, Runnable halt) {
        return Highlander.with(locks).withoutShutdownHook().random(random).halt(new JvmHalt() {
            @Override
            public Consumer<String> prepare(Predicate<Thread> isStuck) {
                return why -> {};
            }

            @Override
            public void now() {
                halt.run();
            }
        });
    }

    /** Takes it off this JVM's list of what is open: it is in a simulated one, which may end without closing it. */
    public static void leaveOut(Singleton singleton) {
        OpenSingletons.forget(singleton);
    }
}
