package dev.highlander.cli.run;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.Charset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Prepares the process of a command: its arguments, its standard streams, and its environment. */
public final class Launch {
    /**
     * The prefix under which the launcher saves a variable that it changes for highlander's JVM, such as
     * {@code JAVA_TOOL_OPTIONS}. An empty value means that the variable was not set.
     */
    private static final String GIVEN = "HIGHLANDER_GIVEN_";

    /**
     * Holds the variables that the launcher's shell would drop, in the format of {@code /proc/PID/environ}, encoded in Base64.
     */
    private static final String ODD = "HIGHLANDER_ODD_VARIABLES";

    private final List<String> words;
    private final List<String> process;
    private final Set<String> withheld;
    private final String lineAwaited;
    private volatile Map<String, String> environment = Map.of();
    private volatile @Nullable OutputTap tap;

    /**
     * Describes one command, which may be started many times.
     *
     * @param process the program and arguments to start: {@code words}, perhaps behind a prefix
     * @param withheld the variables that the command must not inherit
     * @param lineAwaited a text to search for in the command's output; empty for none
     */
    Launch(List<String> words, List<String> process, Set<String> withheld, String lineAwaited) {
        this.words = List.copyOf(words);
        this.process = List.copyOf(process);
        this.withheld = withheld;
        this.lineAwaited = lineAwaited;
    }

    public String program() {
        return words.get(0);
    }

    public boolean awaitsLine() {
        return !lineAwaited.isEmpty();
    }

    /** The caller adds the variables of the term. */
    public ProcessBuilder prepare() {
        ProcessBuilder builder = prepareTool().command(process);
        if (awaitsLine()) {
            builder.redirectOutput(Redirect.PIPE);
        }
        return builder;
    }

    /** Prepares a helper program, with the command's streams and variables. */
    ProcessBuilder prepareTool() {
        ProcessBuilder builder = new ProcessBuilder().inheritIO();
        Map<String, String> variables = builder.environment();
        variables.keySet().removeAll(withheld);
        variables.keySet().removeAll(ServiceManager.VARIABLES);
        variables.remove(IgnoredSignals.VARIABLE);
        giveBack(variables);
        return builder;
    }

    /** The charset in which Java writes the environment of a process. */
    private static Charset ofSystem() {
        return Charset.forName(System.getProperty("native.encoding", "UTF-8"));
    }

    private static void giveBack(Map<String, String> variables) {
        String odd = variables.remove(ODD);
        if (odd != null) {
            String text = new String(Base64.getDecoder().decode(odd), ofSystem());
            for (String variable : text.split("\0", -1)) {
                int equals = variable.indexOf('=');
                if (equals > 0) {
                    variables.put(variable.substring(0, equals), variable.substring(equals + 1));
                }
            }
        }
        for (String given : List.copyOf(variables.keySet())) {
            if (given.startsWith(GIVEN)) {
                String name = given.substring(GIVEN.length());
                String value = variables.remove(given);
                if (value == null || value.isEmpty()) {
                    variables.remove(name);
                } else {
                    variables.put(name, value);
                }
            }
        }
    }

    /** Records that {@code process} has started with the environment {@code given}. */
    public void started(Process process, Map<String, String> given) {
        environment = Map.copyOf(given);
        if (awaitsLine()) {
            OutputTap started =
                    new OutputTap(process.getInputStream(), new FileOutputStream(FileDescriptor.out), lineAwaited);
            tap = started;
            started.start(program());
        }
    }

    /** The environment of the command that was started last. */
    Map<String, String> environment() {
        return environment;
    }

    /** Waits until the command's output is copied, at most for {@code patienceNanos}. */
    void drain(long patienceNanos) {
        OutputTap last = tap;
        if (last != null) {
            last.drain(patienceNanos);
        }
    }

    Optional<OutputTap> tap() {
        return Optional.ofNullable(tap);
    }
}
