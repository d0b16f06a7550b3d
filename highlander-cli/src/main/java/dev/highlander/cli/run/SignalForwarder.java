package dev.highlander.cli.run;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Handles the signals to this process. TERM and the first INT are orderly stops; a second INT kills the command. All other
 * signals go to the running command. Without a command they are ignored, except that a terminal's HUP ends this process.
 * Without a terminal, HUP means "reload", and a standby has nothing to reload.
 *
 * <p>A terminal signals all processes in its foreground, including the command. Such signals are not sent a second time.
 */
public final class SignalForwarder {
    private static final int HUP = 1;
    private static final int INT = 2;
    private static final int TERM = 15;

    /** How a command is asked to end. */
    public enum StopSignal {
        TERM,
        INT,
        /** The terminal has already sent the signal to the command. */
        SENT
    }

    /** A command, as far as signals are concerned. */
    public interface Target {
        void stopSignal(StopSignal signal);

        void forward(String signal);

        void kill();
    }

    private final Supplier<Optional<Target>> running;
    private final BooleanSupplier foreground;
    private final BooleanSupplier hungUp;
    private final boolean withTerminal;
    private final IntConsumer exit;
    private boolean interrupted;

    /**
     * @param running the command, if one runs
     * @param foreground whether this process and the command are in the foreground of a terminal
     * @param hungUp whether their terminal has hung up
     * @param withTerminal whether this process had a terminal at the start
     * @param exit ends this process in an orderly way; it need not return
     */
    SignalForwarder(
            Supplier<Optional<Target>> running,
            BooleanSupplier foreground,
            BooleanSupplier hungUp,
            boolean withTerminal,
            IntConsumer exit) {
        this.running = running;
        this.foreground = foreground;
        this.hungUp = hungUp;
        this.withTerminal = withTerminal;
        this.exit = exit;
    }

    /**
     * Installs handlers for all signals that were not ignored at the start. {@code running} supplies the running command.
     */
    public static void install(Supplier<Optional<Target>> running, Map<String, String> environment) {
        ControllingTerminal terminal = new ControllingTerminal();
        IgnoredSignals ignored = IgnoredSignals.find(environment);
        SignalForwarder forwarder = new SignalForwarder(
                running, terminal::hasForeground, terminal::isHungUp, terminal.exists(), System::exit);
        for (String signal : signals(terminal.exists())) {
            if (!ignored.contains(signal)) {
                Signals.handle(signal, forwarder::received);
            }
        }
    }

    /** The signals to handle. TTIN and TTOU are left to the terminal's job control, if there is a terminal. */
    static List<String> signals(boolean withTerminal) {
        List<String> all =
                new ArrayList<>(List.of("TERM", "INT", "HUP", "USR1", "USR2", "ALRM", "WINCH", "URG", "PWR"));
        if (!withTerminal) {
            all.addAll(List.of("TTIN", "TTOU"));
        }
        return all;
    }

    void received(String signal) {
        if (signal.equals("TERM")) {
            exit.accept(128 + TERM);
            return;
        }
        Optional<Target> command = running.get();
        switch (signal) {
            case "INT" -> interrupt(command);
            case "HUP" -> {
                if (command.isEmpty()) {
                    if (withTerminal) {
                        exit.accept(128 + HUP);
                    }
                } else if (!hungUp.getAsBoolean()) {
                    command.get().forward(signal);
                }
            }
            case "WINCH" -> {
                if (!foreground.getAsBoolean()) {
                    command.ifPresent(one -> one.forward(signal));
                }
            }
            default -> command.ifPresent(one -> one.forward(signal));
        }
    }

    private void interrupt(Optional<Target> command) {
        boolean again;
        synchronized (this) {
            again = interrupted;
            interrupted = true;
        }
        if (again) {
            command.ifPresent(Target::kill);
        } else {
            command.ifPresent(one -> one.stopSignal(foreground.getAsBoolean() ? StopSignal.SENT : StopSignal.INT));
        }
        exit.accept(128 + INT);
    }
}
