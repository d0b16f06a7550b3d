package dev.highlander.cli.shell;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds a shell that stays the first process of a command, and so would get the TERM that is meant for the script's program. */
public final class ShellInFront {
    private static final Pattern SHELL = Pattern.compile("(.*/)?(ba|da|a|k|z)?sh");
    private static final String START_OF_COMMAND = "(?m)(^|[;&|{)]|\\b(then|else|do)\\h)\\h*+";

    /** An {@code exec} with only a redirection leaves the shell in place. */
    private static final Pattern EXEC = Pattern.compile(START_OF_COMMAND + "(\\w+=\\S*\\h+)*+exec\\h++(?![\\d&]*[<>])");

    private static final Pattern TRAP = Pattern.compile(START_OF_COMMAND + "trap\\h.*(TERM|\\h15)\\b");

    private ShellInFront() {}

    /** Warns of a script after {@code sh -c} that has neither an {@code exec} nor a trap for TERM. It reads no script file. */
    public static Optional<String> warning(List<String> words) {
        String script = SHELL.matcher(words.get(0)).matches() ? ProgramCall.scriptAmong(words) : "";
        if (script.isEmpty()
                || EXEC.matcher(script).find()
                || TRAP.matcher(script).find()) {
            return Optional.empty();
        }
        return Optional.of(
                "term-to is first, but the script has no exec, so its shell gets SIGTERM and ends, and then all"
                        + " other processes get it at once. Put exec before the script's last program.");
    }
}
