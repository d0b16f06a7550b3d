package dev.highlander.cli.jobfile;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of a crontab that runs a command.
 *
 * @param user empty unless the crontab has a column for it
 * @param options the letters of the options that cronie and the BSDs allow before the command
 * @param input the lines after the first {@code %}, which cron gives to the command as its standard input
 */
record CronLine(String schedule, String user, String options, String script, List<String> input) {
    /** cronie allows a dash at the start, which keeps the line out of its log. */
    private static final Pattern FORM = Pattern.compile("(?s)-?(@\\w++|[\\d*]\\S*+(?:\\s++\\S++){4})\\s++(.+)");

    /** The number of values of each field of a schedule. */
    private static final List<Integer> SIZES = List.of(60, 24, 31, 12, 8);

    private static final Pattern STEP = Pattern.compile("(?<=/)\\d{1,9}\\b");

    private static final Pattern RANGE_TO_SUNDAY = Pattern.compile("(?i)([1-7]|mon|tue|wed|thu|fri|sat)-(0+|sun)\\b");

    private static final Pattern OPTIONS = Pattern.compile("^(?:-[nqs]++\\s++)++");

    /** Throws an {@link IllegalArgumentException} if {@code line} has no schedule and command. */
    static CronLine parse(String line, boolean hasUser) {
        Matcher parts = FORM.matcher(line);
        String[] rest = parts.matches() ? parts.group(2).split("\\s+", hasUser ? 2 : 1) : new String[0];
        if (rest.length < (hasUser ? 2 : 1)) {
            throw new IllegalArgumentException("It is neither a variable nor a schedule with "
                    + (hasUser ? "a user and " : "") + "a command. Correct it, and import again.");
        }
        String command = rest[rest.length - 1];
        Matcher options = OPTIONS.matcher(command);
        int start = options.find() ? options.end() : 0;
        List<String> lines = atPercents(command.substring(start));
        return new CronLine(
                parts.group(1).replaceAll("\\s+", " "),
                hasUser ? rest[0] : "",
                command.substring(0, start).replaceAll("[-\\s]", ""),
                lines.get(0).strip(),
                lines.subList(1, lines.size()));
    }

    /** The word after the schedule, if more follows. */
    static String possibleUser(String line) {
        try {
            return parse(line, true).user;
        } catch (IllegalArgumentException _) {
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
                boolean isEscape = escaped == '%' || (escaped == '\\' && lines.isEmpty()); // as in Debian's cron
                line.append(isEscape ? "" : "\\").append(escaped);
            } else {
                line.append(next);
            }
        }
        if (lines.isEmpty() || !line.isEmpty()) {
            lines.add(line.toString());
        }
        return lines;
    }

    /** Cron takes only the first value of a range if the step is longer than the field. So does the longest step that a job has. */
    String scheduleWithValidSteps() {
        String[] fields = schedule.split(" ", -1);
        for (int i = 0; i < fields.length; i++) {
            int size = SIZES.get(i);
            fields[i] = STEP.matcher(fields[i])
                    .replaceAll(step -> Integer.parseInt(step.group()) > size ? Integer.toString(size) : "$0");
        }
        return String.join(" ", fields);
    }

    /** Debian's cron reads a final Sunday as 0, so such a range of weekdays is empty there. */
    boolean hasRangeToSunday() {
        return RANGE_TO_SUNDAY
                .matcher(schedule.substring(schedule.lastIndexOf(' ') + 1))
                .find();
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
}
