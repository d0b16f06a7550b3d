package dev.highlander.cli.jobfile;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of a crontab that runs a command.
 *
 * @param user empty unless the crontab has a column for it
 * @param input the lines after the first {@code %}, which cron gives to the command as its standard input
 */
record CronLine(String schedule, String user, String script, List<String> input) {
    /** cronie allows a dash at the start, which keeps the line out of its log. */
    private static final Pattern FORM = Pattern.compile("(?s)-?(@\\w++|[\\d*]\\S*+(?:\\s++\\S++){4})\\s++(.+)");

    /** Commands that prepare or test, and say nothing of a job's purpose. */
    private static final Set<String> PREPARATIONS =
            Set.of("cd", "test", "[", "[[", "sleep", "source", ".", "export", "command", "umask", "set", "fi", "}");

    /** Words that stand before the program that matters. */
    private static final Pattern PREFIX =
            Pattern.compile("if|then|else|[!{]|exec|nice|nohup|chronic|(ba|da|z)?sh|java|node|bundle"
                    + "|(php|python|perl|ruby)[\\d.]*|[-\\d].*");

    private static final int LONGEST_NAME = 40;

    /** Throws an {@link IllegalArgumentException} if {@code line} has no schedule and command. */
    static CronLine parse(String line, boolean hasUser) {
        Matcher parts = FORM.matcher(line);
        String[] rest = parts.matches() ? parts.group(2).split("\\s+", hasUser ? 2 : 1) : new String[0];
        if (rest.length < (hasUser ? 2 : 1)) {
            throw new IllegalArgumentException("It is neither a variable nor a schedule with "
                    + (hasUser ? "a user and " : "") + "a command. Correct it, and import again.");
        }
        List<String> lines = atPercents(rest[rest.length - 1]);
        return new CronLine(
                parts.group(1).replaceAll("\\s+", " "),
                hasUser ? rest[0] : "",
                lines.get(0).strip(),
                lines.subList(1, lines.size()));
    }

    /** The word after the schedule, if more follows. */
    static String possibleUser(String line) {
        try {
            return parse(line, true).user;
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    private static List<String> atPercents(String command) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (int at = 0; at < command.length(); at++) {
            char next = command.charAt(at);
            if (next == '%') {
                lines.add(line.toString());
                line.setLength(0);
            } else if (next == '\\' && at + 1 < command.length()) {
                char escaped = command.charAt(++at);
                line.append(escaped == '%' ? "" : "\\").append(escaped);
            } else {
                line.append(next);
            }
        }
        if (lines.isEmpty() || !line.isEmpty()) {
            lines.add(line.toString());
        }
        return lines;
    }

    boolean isAtReboot() {
        return schedule.equalsIgnoreCase("@reboot");
    }

    /** Returns a script that gives the input to {@code command}. */
    String withInput(String command) {
        if (input.isEmpty()) {
            return command;
        }
        StringBuilder piped = new StringBuilder().append("printf '%s\\n'");
        input.forEach(
                line -> piped.append(" '").append(line.replace("'", "'\\''")).append('\''));
        return piped + " | ( " + command + (command.contains("#") ? "\n)" : " )");
    }

    /**
     * Names a job after its program and first argument, such as {@code artisan-schedule-run}. All nodes see a key, so it never
     * has the value of an option, which may be a password.
     */
    static String name(String script) {
        List<ShellWord> words = ShellWord.split(script);
        boolean isPreparation = false;
        String wrapper = "";
        for (int i = 0; i < words.size(); i++) {
            ShellWord word = words.get(i);
            if (!word.isWord()) {
                isPreparation = word.text().equals("<") || word.text().equals(">");
                wrapper = "";
            } else if (isOperand(wrapper, i == 0 ? "" : words.get(i - 1).text(), word.text())) {
                wrapper = wrapper.equals("flock") ? "" : wrapper;
            } else if (isPreparation || PREPARATIONS.contains(word.fileName())) {
                isPreparation = true;
            } else if (word.fileName().matches("flock|sudo|timeout|env|ionice")) {
                wrapper = word.fileName();
            } else if (!word.isAssignment() && !PREFIX.matcher(word.fileName()).matches()) {
                String program = word.fileName().split(" ", 2)[0].replaceFirst("\\.\\w{1,4}$", "");
                String name = (program + "-" + argument(words.subList(i + 1, words.size())))
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z0-9]+", "-");
                name = name.substring(0, Math.min(name.length(), LONGEST_NAME)).replaceAll("^-|-$", "");
                return name.isEmpty() ? "job" : name;
            }
        }
        return "job";
    }

    /** Whether {@code word} belongs to the program {@code wrapper}, as the lock file of flock or the user of sudo does. */
    private static boolean isOperand(String wrapper, String before, String word) {
        return wrapper.equals("flock")
                ? !word.matches("-.*|[\\d.]+")
                : (wrapper + " " + before).matches("sudo -[ug]|timeout -s|env -[uC]|ionice -c");
    }

    /** A subcommand that follows the program, or else the name in the first absolute path. */
    private static String argument(List<ShellWord> rest) {
        if (!rest.isEmpty() && rest.get(0).text().matches("[a-z][a-z:_-]{1,24}")) {
            return rest.get(0).text();
        }
        return rest.stream()
                .takeWhile(ShellWord::isWord)
                .filter(word -> word.isLiteral() && word.text().startsWith("/"))
                .map(word -> word.text().replaceAll("/$|.*/(?=.)", ""))
                .findFirst()
                .orElse("");
    }
}
