package dev.highlander.cli.jobfile;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A job that an import writes. The values of its maps are already YAML. */
final class ImportedJob {
    private static final Pattern PLAIN =
            Pattern.compile("(?!(?i:y|n|yes|no|on|off|true|false|null)$)([A-Za-z/_][\\w/.=+@-]*|\\d+(ms|[dhms]))");

    final int line;
    final Map<String, String> settings = new LinkedHashMap<>();
    final Map<String, String> environment = new LinkedHashMap<>();
    final List<String> comments = new ArrayList<>();
    String key = "";
    List<String> suffixes = List.of();

    /** Whether the key is that of {@code highlander run}, and was not made up. */
    boolean hasGivenKey;

    /** Whether the key comes from the earlier job file. */
    boolean hasEarlierKey;

    /** The settings that tell this line from others with its name. They have the command as it is in the crontab. */
    List<String> identity = List.of();

    /**
     * The job as an agent reads it, before its key is final: with the import's additions, and without. An earlier job file may have
     * either form.
     */
    final List<JobDefinition> forms = new ArrayList<>();

    ImportedJob(int line) {
        this.line = line;
    }

    /** Leaves out the quotes only if no version of YAML needs them. */
    static String scalar(String text) {
        return PLAIN.matcher(text).matches() ? text : Yaml.quoted(text);
    }

    void set(Setting<?> setting, String text) {
        settings.put(setting.name, scalar(text));
    }

    boolean isScheduled() {
        return settings.containsKey(Setting.SCHEDULE.name);
    }

    String yaml() {
        StringBuilder yaml = new StringBuilder();
        comments.forEach(comment -> yaml.append("  ").append(comment).append('\n'));
        return yaml + "  " + scalar(key) + ":\n" + body("    ");
    }

    String body(String indent) {
        StringBuilder yaml = new StringBuilder();
        settings.forEach((name, value) -> yaml.append(indent + name + ": " + value + "\n"));
        yaml.append(environment.isEmpty() ? "" : indent + Setting.ENVIRONMENT.name + ":\n");
        environment.forEach((name, value) -> yaml.append(indent + "  " + scalar(name) + ": " + value + "\n"));
        return yaml.toString();
    }
}
