package dev.highlander.cli.run;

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
    private volatile Surroundings.EnvironmentFeed environmentFeed = Surroundings.EnvironmentFeed.NOTHING;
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

    /** The caller adds the variables of the term, and calls {@link #started} after the start. */
    public ProcessBuilder prepare() throws IOException {
        environmentFeed = surroundings.handover();
        ProcessBuilder builder = surroundings.prepare(process);
        if (surroundings.capturesOutput()) {
            builder.redirectErrorStream(true);
        }
        return isTapped() ? builder.redirectOutput(Redirect.PIPE) : builder;
    }

    private boolean isTapped() {
        return awaitsLine() || surroundings.capturesOutput();
    }

    /** Starts a hook with the command's user and variables, and those of {@code change}. */
    Process startHook(List<String> words, Map<String, String> change) throws IOException {
        Surroundings.EnvironmentFeed variables = surroundings.handover();
        ProcessBuilder builder = surroundings.prepare(words);
        builder.environment().putAll(change);
        Process hook = surroundings.startLogged(builder);
        variables.to(hook, change);
        return hook;
    }

    /** Starts a silent script with the environment of the latest command, so that it is killed with that command. */
    Process startCheck(String script) throws IOException {
        ProcessBuilder builder = surroundings
                .prepare(List.of("/bin/sh", "-c", script))
                .redirectInput(Redirect.PIPE)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD);
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process check = builder.start();
        environmentFeed.to(check, builder.environment());
        return check;
    }

    /** Records that {@code process} has started with the environment {@code given}, and hands over its other variables. */
    public void started(Process process, Map<String, String> given) throws IOException {
        environment = Map.copyOf(given);
        if (isTapped()) {
            OutputTap started = new OutputTap(surroundings.outputOf(process), surroundings.output(given), lineAwaited);
            tap = started;
            started.start(program());
        }
        environmentFeed.to(process, given);
    }

    /** Waits until the command's output is copied, at most for {@code timeoutNanos}. */
    public void drain(long timeoutNanos) {
        OutputTap last = tap;
        if (last != null) {
            last.drain(timeoutNanos);
        }
    }

    Optional<OutputTap> tap() {
        return Optional.ofNullable(tap);
    }
}
