package dev.highlander.internal.settings;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The settings of lock services that are either on or off, and off by default. The command and Spring Boot pass each one on to the
 * providers that it applies to.
 */
public enum ServiceSwitch {
    QUIET_HEARTBEATS("postgres", "quiet-heartbeats"),
    SYNCHRONOUS_HEARTBEATS("postgres", "synchronous-heartbeats"),
    NOT_REPLICATED("jdbc", "not-replicated"),
    PORTABLE("jdbc", "portable"),
    STOP_ON_OUTAGE("", "stop-on-outage");

    /** The name of the only provider that has this switch, or empty if any may have it. */
    private final String provider;

    private final String setting;

    ServiceSwitch(String provider, String setting) {
        this.provider = provider;
        this.setting = setting;
    }

    /** The name of the provider's setting, and of the command's option without its dashes. */
    public String setting() {
        return setting;
    }

    /** The name of Spring Boot's property. */
    public String property() {
        return "highlander." + (provider.isEmpty() ? "" : provider + ".") + setting;
    }

    /** Whether the provider with this name, which has the settings {@code offered}, takes this switch. */
    public boolean appliesTo(String name, Set<String> offered) {
        return provider.isEmpty() ? offered.contains(setting) : provider.equals(name);
    }

    /** Returns the names of the switches that only this provider has. */
    public static List<String> namesOnlyOf(String provider) {
        return Stream.of(values())
                .filter(each -> each.provider.equals(provider))
                .map(ServiceSwitch::setting)
                .toList();
    }

    /** Returns {@code others}, followed by the names of all switches. */
    public static Set<String> namesAnd(String... others) {
        Set<String> names = new LinkedHashSet<>(List.of(others));
        for (ServiceSwitch each : values()) {
            names.add(each.setting);
        }
        return Collections.unmodifiableSet(names);
    }
}
