package dev.highlander.drills;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.highlander.embedded.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Sends signals by the own {@code kill} of one shell that is kept waiting, so that a signal is on its way a moment after
 * it was noted: to start a program for each can take as long as what is to be measured.
 *
 * <p>The shell ends when this JVM does, and a terminal's Ctrl-C does not end it.
 */
public final class Signals {
    private static final String SCRIPT =
            "trap '' HUP INT; while read -r signal targets; do kill -s \"$signal\" -- $targets 2>/dev/null; echo $?; done";
    private static final Signals SHELL = new Signals();

    private final Writer orders;
    private final BufferedReader answers;

    private Signals() {
        try {
            Process shell = new ProcessBuilder(Programs.ownSession(List.of("/bin/sh", "-c", SCRIPT)))
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            orders = shell.outputWriter(US_ASCII);
            answers = shell.inputReader(US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException("The shell that sends signals could not be started: " + e.getMessage(), e);
        }
    }

    /** Returns when it was sent; {@code target} is a process, or the negative number of a process group. */
    public static void send(String signal, long target) {
        String status = SHELL.order(signal, Long.toString(target));
        if (!"0".equals(status)) {
            throw new DrillException("kill -s " + signal + " -- " + target + " answered " + status + ".");
        }
    }

    /** To several processes, almost at once. Some of them may have ended meanwhile. */
    static void sendAll(String signal, long... processes) {
        String _ = SHELL.order(
                signal, LongStream.of(processes).mapToObj(Long::toString).collect(Collectors.joining(" ")));
    }

    /** Returns the status of {@code kill}. */
    private synchronized String order(String signal, String targets) {
        try {
            orders.write(signal + " " + targets + "\n");
            orders.flush();
            return answers.readLine();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
