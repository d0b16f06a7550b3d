package dev.highlander.cli.jobfile;

import dev.highlander.cli.input.OptionNames;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.internal.settings.SpellingSuggestion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.TypeConversionException;

/** The keys that one job, or {@code defaults}, sets. */
final class Section {
    /** The names that other schedulers and {@code highlander run} have for a key. */
    private static final Map<String, String> ELSEWHERE = Map.ofEntries(
            Map.entry("env", "environment"),
            Map.entry("env-file", "environment-file"),
            Map.entry("directory", "working-directory"),
            Map.entry("working-dir", "working-directory"),
            Map.entry("workdir", "working-directory"),
            Map.entry("cwd", "working-directory"),
            Map.entry("cron", "schedule"),
            Map.entry("once-per", "schedule"),
            Map.entry("timezone", "zone"),
            Map.entry("time-zone", "zone"),
            Map.entry("timeout", "time-limit"),
            Map.entry("script", "shell"),
            Map.entry("cmd", "command"));

    private final Map<Setting<?>, Integer> lines = new HashMap<>();

    /** Lacks the keys whose value is wrong or {@code ""}. */
    private final Map<Setting<?>, Object> values = new HashMap<>();

    private final Set<Setting<?>> cancelled = new HashSet<>();

    Section() {}

    /** Reads the keys of a job, whose {@code ""} cancels a key of {@code defaults}. */
    Section(Yaml.Pairs mapping, Section defaults, Errors errors) {
        for (Yaml.Pair pair : mapping.pairs()) {
            if (errors.isFull()) {
                return;
            }
            int line = pair.key().line();
            Setting<?> setting = Setting.BY_NAME.get(pair.key().name());
            Integer earlier = setting == null ? null : lines.putIfAbsent(setting, line);
            if (setting == null) {
                errors.add(line, unknown(pair.key(), Setting.BY_NAME.keySet(), remedy(pair)));
            } else if (earlier != null) {
                errors.add(line, twice(setting.name, earlier));
            } else if (defaults.has(setting) && isEmpty(pair.value())) {
                cancelled.add(setting);
            } else {
                read(setting, pair, errors);
            }
        }
    }

    private static boolean isEmpty(Yaml value) {
        return value instanceof Yaml.Text text && !text.isPlain() && text.text().isEmpty();
    }

    private void read(Setting<?> setting, Yaml.Pair pair, Errors errors) {
        try {
            values.put(setting, setting.reader.read(pair, errors));
        } catch (Refusal e) {
            errors.add(e.line, e.text());
        } catch (IllegalArgumentException | TypeConversionException e) {
            errors.add(pair.key().line(), setting.name + ": " + e.getMessage());
        }
    }

    private static String remedy(Yaml.Pair pair) {
        String name = pair.key().name();
        if (ELSEWHERE.containsKey(name)) {
            return "Did you mean " + ELSEWHERE.get(name) + "?";
        }
        if (OptionNames.ALL.contains(name)) {
            return "A job does not have this option. Remove it, or give it to the agent itself.";
        }
        return pair.value() instanceof Yaml.Pairs
                ? "If it is a job, indent it like the other jobs."
                : "Use one of " + String.join(", ", Setting.BY_NAME.keySet()) + ".";
    }

    static String twice(String name, int earlier) {
        return name + " is already set in line " + earlier + ". Remove one of them.";
    }

    static String unknown(Yaml.Text key, Set<String> known, String otherwise) {
        if (key.text().startsWith("\u00a0")) {
            return YamlSyntax.oddIndent(key.line()).text();
        }
        String name = PrintableText.of(key.name());
        return "The key " + shown(key) + " is unknown. "
                + (ELSEWHERE.containsKey(name) ? Optional.<String>empty() : SpellingSuggestion.of(name, known))
                        .map(near -> "Did you mean " + near + "?")
                        .orElse(otherwise);
    }

    /** A misplaced {@code NAME=value} may have become a key, so the value is left out. */
    static String shown(Yaml.Text key) {
        return "\"" + PrintableText.of(key.text().replaceFirst("(?s)=.*", "=...")) + "\"";
    }

    boolean has(Setting<?> setting) {
        return lines.containsKey(setting);
    }

    /** Whether the value of {@code setting} has been reported as an error. */
    boolean isWrong(Setting<?> setting) {
        return has(setting) && !values.containsKey(setting) && !cancelled.contains(setting);
    }

    int line(Setting<?> setting) {
        return lines.getOrDefault(setting, Errors.WHOLE_FILE);
    }

    @SuppressWarnings("unchecked") // Each value comes from the reader of its setting.
    <T> Optional<T> get(Setting<T> setting) {
        return Optional.ofNullable((T) values.get(setting));
    }
}
