package dev.highlander.cli.agent;

import dev.highlander.cli.run.Surroundings;
import dev.highlander.internal.thread.Daemons;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Sets the variables and the directory of a job after the change of user, because variables such as {@code LD_PRELOAD} would let
 * that user run code as root. A shell of the user reads this script from a pipe, and then becomes the job's program. Arguments
 * can't carry the variables, because every user can read them.
 */
final class StartScript implements Surroundings.EnvironmentFeed {
    /** The environment before the change of user. Bash makes these two read-only unless it inherits them, and jobs may set them. */
    private static final Map<String, String> FIXED = Map.of("UID", "", "EUID", "");

    /** Waits for the script's first line, which is empty. Until then, the job's user can't replace the process's descriptors. */
    private static final List<String> GATE = List.of("/bin/sh", "-c", "read -r _ && exec \"$@\"", "sh");

    private final Path directory;
    private final Map<String, String> variables;
    private final byte[] input;

    /** The program gets {@code input} on its standard input. */
    StartScript(Path directory, Map<String, String> variables, byte[] input) {
        this.input = input;
        this.directory = directory;
        this.variables = variables;
    }

    /** Prepares the shell that waits for the script. */
    static ProcessBuilder shell(Host.Setup setup, List<String> words) {
        List<String> all = new ArrayList<>(setup.changesUser() ? GATE : List.of());
        all.addAll(setup.prefix());
        all.addAll(List.of("/bin/sh", "-s", "--"));
        all.addAll(words);
        return bare(all).inheritIO().redirectInput(Redirect.PIPE);
    }

    /** Prepares a process with a fixed environment and directory. */
    static ProcessBuilder bare(List<String> words) {
        ProcessBuilder builder = new ProcessBuilder(words).directory(new File("/"));
        builder.environment().clear();
        builder.environment().putAll(FIXED);
        return builder;
    }

    /** Writes on a thread of its own, because the script may overflow the pipe, and the user can stop the shell that reads it. */
    @Override
    public void to(Process shell, Map<String, String> given) {
        byte[] script = text(given).getBytes(StandardCharsets.UTF_8);
        Daemons.thread("highlander-variables", () -> send(script, shell)).start();
    }

    /** The braces make the shell read the whole script first, so it runs nothing if the script is cut short. */
    private String text(Map<String, String> given) {
        StringBuilder text = new StringBuilder("\n{ unset UID EUID\n");
        variables.forEach((name, value) -> {
            if (FIXED.containsKey(name) || !given.containsKey(name)) {
                // Without "command", a name that the shell reserves would end it.
                text.append("command export ")
                        .append(quoted(name + "=" + value))
                        .append('\n');
            }
        });
        return text + "cd -- " + quoted(directory.toString()) + " && unset OLDPWD && " + start() + "; }\n";
    }

    /** The input can't follow the script in the pipe, because a shell may read ahead. No process shows the arguments of a built-in. */
    private String start() {
        if (input.length == 0) {
            return "exec \"$@\" </dev/null";
        }
        StringBuilder octal = new StringBuilder();
        for (byte each : input) {
            octal.append('\\').append(Integer.toOctalString(Byte.toUnsignedInt(each)));
        }
        return "printf '" + octal + "' 2>/dev/null | exec \"$@\"";
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    private static void send(byte[] script, Process shell) {
        try (OutputStream input = shell.getOutputStream()) {
            input.write(script);
        } catch (IOException e) { // the exit status reports the failure
            System.getLogger("dev.highlander.cli")
                    .log(Level.DEBUG, "A job ended before it had read its environment variables.", e);
        }
    }
}
