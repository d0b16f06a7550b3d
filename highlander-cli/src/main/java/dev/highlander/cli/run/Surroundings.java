package dev.highlander.cli.run;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/** The user, the variables, the directory and the standard streams of a command and of its scripts. */
public interface Surroundings {
    /** Prepares a process that has the streams of highlander. */
    ProcessBuilder prepare(List<String> words) throws IOException;

    /** Whether the command's output and errors go to {@link #output} instead, and its input is empty. */
    default boolean capturesOutput() {
        return false;
    }

    /** The destination of the output that highlander reads from one start. It is closed at the end of that output. */
    OutputStream output(Map<String, String> variables);
}
