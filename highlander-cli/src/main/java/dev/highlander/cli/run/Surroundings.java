package dev.highlander.cli.run;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/** The user, the variables, the directory and the standard streams of a command and of its scripts. */
public interface Surroundings {
    /** Gives a process that has just started the variables that its builder must not have, and closes the pipe to its input. */
    @FunctionalInterface
    interface EnvironmentFeed {
        EnvironmentFeed NOTHING = (process, _) -> process.getOutputStream().close();

        /** The variables of the builder are {@code given}, and take precedence. */
        void to(Process process, Map<String, String> given) throws IOException;
    }

    /** Prepares a process that has the streams of highlander, except for an input that the {@link #handover} needs. */
    ProcessBuilder prepare(List<String> words);

    /** Call this before the start, so that no process is left waiting if the variables can't be read. */
    default EnvironmentFeed handover() throws IOException {
        return EnvironmentFeed.NOTHING;
    }

    /** Starts a script whose standard error goes to that of highlander. */
    default Process startLogged(ProcessBuilder script) throws IOException {
        return script.start();
    }

    /** Whether the command's output and errors go to {@link #output} instead. */
    default boolean capturesOutput() {
        return false;
    }

    /** Opens the output of a command that has just started. Call this before the {@link #handover}. */
    default InputStream outputOf(Process command) {
        return command.getInputStream();
    }

    /** The destination of the output that highlander reads from one start. It is closed at the end of that output. */
    OutputStream output(Map<String, String> variables);
}
