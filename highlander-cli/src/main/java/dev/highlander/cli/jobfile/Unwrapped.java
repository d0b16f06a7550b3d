package dev.highlander.cli.jobfile;

import dev.highlander.cli.input.OptionNames;
import dev.highlander.cli.input.Settings;
import dev.highlander.cli.shell.ShellWord;
import dev.highlander.internal.settings.ServiceSwitch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A line for the shell from which {@code highlander run} was removed.
 *
 * @param options its options, by their names without dashes. They include the key
 * @param isWhole whether {@code highlander run} was the first word of the line
 */
record Unwrapped(String script, Map<String, String> options, boolean isWhole) {
    /** The options of {@code run} that have no value. A test compares them with the command. */
    static final Set<String> FLAGS = ServiceSwitch.namesAnd(
            "allow-visible-password",
            "hide-credentials",
            "if-free",
            "insecure",
            "job-records",
            "ledger",
            "local",
            "quiet",
            "stored-requests-only",
            "verbose");

    /** The options that a job has as keys. */
    static final List<String> OF_A_JOB =
            Setting.BY_NAME.keySet().stream().filter(OptionNames.ALL::contains).toList();

    private static final Pattern WRAPPER = Pattern.compile("(?<![\\w-])highlander[\"']?\\s++run\\s");

    static long wrappers(String script) {
        return WRAPPER.matcher(script).results().count();
    }

    /** Empty if the line has no single wrapper, or if only a shell could tell its key or its options. */
    static Optional<Unwrapped> of(String script, Map<String, String> variables) {
        List<ShellWord> words = ShellWord.split(script);
        int first = 0;
        while (first + 1 < words.size()
                && !(words.get(first).fileName().equals("highlander")
                        && words.get(first + 1).text().equals("run"))) {
            first++;
        }
        if (wrappers(script) != 1) {
            return Optional.empty();
        }
        Map<String, String> options = new TreeMap<>();
        int at = first + 2;
        while (at < words.size()
                && words.get(at).isWord()
                && words.get(at).text().startsWith("-")) {
            ShellWord word = words.get(at++);
            if (word.text().equals("--")) {
                break;
            }
            String[] option = word.text().replaceFirst("^-v+$", "--verbose").split("=", 2);
            String name = option[0].replaceFirst("^--", "");
            String value = option.length > 1 ? option[1] : "";
            if (option.length == 1 && !FLAGS.contains(name) && at < words.size()) {
                word = words.get(at++);
                value = word.text();
            }
            boolean isKept = name.equals("key") || OF_A_JOB.contains(name);
            if (!OptionNames.ALL.contains(name) || !(isKept ? word.isLiteral() : isWholeValue(word))) {
                return Optional.empty();
            }
            options.put(name, value);
        }
        for (String name : OptionNames.ALL) {
            String value = variables.getOrDefault(Settings.variable(name), "");
            if (!value.isBlank()) {
                options.putIfAbsent(name, value.strip());
            }
        }
        if (at >= words.size() || !words.get(at).isWord() || !options.containsKey("key")) {
            return Optional.empty();
        }
        String rest = script.substring(0, words.get(first).start())
                + script.substring(words.get(at).start());
        return Optional.of(new Unwrapped(rest, options, first == 0));
    }

    /** A substitution without quotes may go on in the next word. */
    private static boolean isWholeValue(ShellWord word) {
        return word.isLiteral()
                || (word.isWord()
                        && word.text().chars().filter(next -> next == '`').count() % 2 == 0);
    }
}
