package dev.highlander.supervisor;

import dev.highlander.internal.supervisor.CommandChild;
import dev.highlander.internal.supervisor.RunningCommands;
import dev.highlander.internal.supervisor.TreeScope;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An operating-system command as a recipe for children. Immutable.
 *
 * <p>A stop records the command's descendants. The child has ended when they and the command are gone. This has two limits: a
 * stop misses a process that left the tree earlier, and the command keeps running if this JVM is killed. The {@code highlander}
 * command line handles both cases.
 */
public final class Command implements Start {
    private final List<String> words;
    private final Map<String, String> environment;
    private final Set<String> without;
    private final @Nullable Path directory;
    private final boolean silent;

    private Command(
            List<String> words,
            Map<String, String> environment,
            Set<String> without,
            @Nullable Path directory,
            boolean silent) {
        this.words = words;
        this.environment = environment;
        this.without = without;
        this.directory = directory;
        this.silent = silent;
    }

    /**
     * Makes a command from a program and its arguments, without a shell. The command shares the standard streams of
     * this process.
     */
    public static Command of(String... words) {
        if (words.length == 0 || words[0].isEmpty()) {
            throw new IllegalArgumentException("The command is empty. Give a program, then its arguments.");
        }
        for (String word : words) {
            if (word.indexOf('\0') >= 0) {
                throw new IllegalArgumentException(
                        "A word of the command has a NUL character, which no program can be given." + " Remove it.");
            }
        }
        return new Command(List.of(words), Map.of(), Set.of(), null, false);
    }

    /** Returns a copy with one more environment variable. The command inherits all others from this process. */
    @CheckReturnValue
    public Command environment(String name, String value) {
        Map<String, String> more = new HashMap<>(environment);
        more.put(name, value);
        return new Command(words, Map.copyOf(more), without, directory, silent);
    }

    /** Returns a copy that does not inherit these variables, such as secrets of this process. */
    @CheckReturnValue
    public Command withoutEnvironment(Set<String> names) {
        Set<String> fewer = new HashSet<>(without);
        fewer.addAll(names);
        Map<String, String> rest = new HashMap<>(environment);
        rest.keySet().removeAll(names);
        return new Command(words, Map.copyOf(rest), Set.copyOf(fewer), directory, silent);
    }

    /** Returns a copy that runs in the working directory {@code where}. */
    @CheckReturnValue
    public Command directory(Path where) {
        return new Command(words, environment, without, where, silent);
    }

    /** Returns a copy without input and output. By default, a command shares the streams of this process. */
    @CheckReturnValue
    public Command silent() {
        return new Command(words, environment, without, directory, true);
    }

    @Override
    public Child start() throws IOException {
        TreeScope.reportCommand();
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.environment().keySet().removeAll(without);
        builder.environment().putAll(environment);
        if (directory != null) {
            builder.directory(new File(directory.toString()));
        }
        if (silent) {
            builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        } else {
            builder.inheritIO();
        }
        CommandChild child = RunningCommands.start(builder);
        ChildRun.announce(child);
        if (silent) {
            child.closeInput();
        }
        return child;
    }

    @Override
    public String toString() {
        return String.join(" ", words);
    }
}
