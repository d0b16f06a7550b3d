package dev.highlander.cli;

import dev.highlander.cli.input.Settings;
import dev.highlander.cli.log.Logging;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.place.LockServiceClient;
import dev.highlander.cli.place.LockServiceOptions;
import dev.highlander.cli.place.NodeOptions;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command with the options that say where keys are kept. */
abstract class LockServiceCommand extends Settings.Aware implements Callable<Integer> {
    Map<String, String> environment = Map.of();
    PrintStream out = System.out;
    PrintStream err = System.err;

    @Mixin
    final LockServiceOptions where = new LockServiceOptions();

    @Mixin
    final Logging logging = new Logging();

    /** Sets the environment and the streams that the command uses instead of those of this process. */
    final void use(Map<String, String> variables, PrintStream answers, PrintStream messages) {
        environment = variables;
        out = answers;
        err = messages;
    }

    LockServiceClient place() {
        logging.configure();
        return where.place(environment, new NodeOptions());
    }

    /** Writes a remark to standard error, so that standard output has only the answer. */
    final void printToStderr(String level, String text) {
        err.println(logging.format().line(level, text, Map.of()));
    }

    /** Process 1 adopts all orphans of its container, but Java reaps only the processes that it has started. */
    static void askForInit(Narrator narrator) {
        if (ProcessHandle.current().pid() == 1) {
            narrator.warn(
                    "highlander is process 1 and can't reap orphans, so processes that a command leaves behind stay as zombies."
                            + " Give the container an init, as with docker run --init, or with shareProcessNamespace: true in Kubernetes.");
        }
    }
}
