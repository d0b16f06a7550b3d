package dev.highlander.cli.run;

import java.lang.System.Logger.Level;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Catches and sends signals of the operating system, for which Java has no public API. */
public final class Signals {
    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");

    private static final long TIMEOUT_SECONDS = 10;

    private Signals() {}

    /**
     * Calls {@code handler} on a new thread for each signal of that name. Returns false if the signal was ignored at the
     * start, as under {@code nohup}.
     */
    @SuppressWarnings("ReferenceEquality")
    public static boolean handle(String name, Consumer<String> handler) {
        try {
            // By reflection: the compiler warns of this class in a way that can't be switched off.
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> callback = Class.forName("sun.misc.SignalHandler");
            Object proxy = Proxy.newProxyInstance(
                    Signals.class.getClassLoader(), new Class<?>[] {callback}, (self, method, args) -> {
                        switch (method.getName()) {
                            case "handle" -> handler.accept(name);
                            case "hashCode" -> {
                                return System.identityHashCode(self);
                            }
                            case "equals" -> {
                                return self == args[0];
                            }
                            default -> {}
                        }
                        return null;
                    });
            Object earlier = signal.getMethod("handle", signal, callback)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), proxy);
            return !callback.getField("SIG_IGN").get(null).equals(earlier);
        } catch (ReflectiveOperationException | RuntimeException e) {
            if (name.equals("TERM")) { // Each command asks for it once, and every system has it.
                LOG.log(
                        Level.ERROR,
                        "This Java can't catch signals, so there is no reload, and a stop may kill jobs without their grace. "
                                + (e instanceof ClassNotFoundException
                                        ? "Link it with the module jdk.unsupported."
                                        : "Start it without -Xrs."));
            }
            LOG.log(Level.DEBUG, "SIG" + name + " can't be caught here.", e);
            return true;
        }
    }

    /** Sends a signal to each process that {@code targets} supplies. */
    public static void send(String name, Consumer<Consumer<ProcessHandle>> targets) {
        List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", "kill -s \"$0\" \"$@\"", name));
        targets.accept(one -> words.add(Long.toString(one.pid())));
        if (words.size() > 4) {
            Program.succeeds(words, TIMEOUT_SECONDS); // fails if one of the processes has ended
        }
    }
}
