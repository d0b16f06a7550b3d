package dev.highlander.cli.run;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Prepares the process of a command: its arguments, its standard streams, and its environment. */
public final class Launch {
    private final String program;
    private final List<String> process;
    private final Surroundings surroundings;
    private final String lineAwaited;
    private volatile Map<String, String> environment = Map.of();
    private volatile @Nullable OutputTap tap;

    /**
     * Describes one command, which may be started many times.
     *
     * @param program the name of the command in messages
     * @param process the program and arguments to start, perhaps behind a prefix
     * @param lineAwaited a text to search for in the command's output; empty for none
     */
    Launch(String program, List<String> process, Surroundings surroundings, String lineAwaited) {
        this.program = program;
        this.process = List.copyOf(process);
        this.surroundings = surroundings;
        this.lineAwaited = lineAwaited;
    }

    public String program() {
        return program;
    }

    public boolean awaitsLine() {
        return !lineAwaited.isEmpty();
    }

    /** The caller adds the variables of the term. */
    public ProcessBuilder prepare() throws IOException {
        ProcessBuilder builder = surroundings.prepare(process);
        if (surroundings.capturesOutput()) {
            builder.redirectInput(new File("/dev/null")).redirectErrorStream(true);
        }
        return isTapped() ? builder.redirectOutput(Redirect.PIPE) : builder;
    }

    private boolean isTapped() {
        return awaitsLine() || surroundings.capturesOutput();
    }

    /** Prepares a script, with the command's user and variables. */
    ProcessBuilder prepareTool(String... tool) throws IOException {
        return surroundings.prepare(List.of(tool));
    }

    /** Records that {@code process} has started with the environment {@code given}. */
    public void started(Process process, Map<String, String> given) {
        environment = Map.copyOf(given);
        if (isTapped()) {
            OutputTap started = new OutputTap(process.getInputStream(), surroundings.output(given), lineAwaited);
            tap = started;
            started.start(program());
        }
    }

    /** The environment of the command that was started last. */
    Map<String, String> environment() {
        return environment;
    }

    /** Waits until the command's output is copied, at most for {@code patienceNanos}. */
    public void drain(long patienceNanos) {
        OutputTap last = tap;
        if (last != null) {
            last.drain(patienceNanos);
        }
    }

    Optional<OutputTap> tap() {
        return Optional.ofNullable(tap);
    }
}
