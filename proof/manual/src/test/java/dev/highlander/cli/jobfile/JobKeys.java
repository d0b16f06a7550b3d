package dev.highlander.cli.jobfile;

import java.util.List;

/** Opens the keys of the job file to the tests of the manual. */
public final class JobKeys {
    private JobKeys() {}

    /** {@code scope} is the name of a {@link Setting.Scope}. */
    public static List<String> of(String scope) {
        return Setting.BY_NAME.values().stream()
                .filter(key -> key.scope == Setting.Scope.valueOf(scope))
                .map(key -> key.name)
                .toList();
    }

    public static List<String> withoutDefault() {
        return Setting.WITHOUT_DEFAULT.stream().map(key -> key.name).toList();
    }
}
