package dev.highlander.spring.internal;

import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Warns of a newer minor version of a library for listeners or flows. It may keep work in a new field, which no {@link LibraryName} shows. */
final class TestedVersions {
    static final String LATEST_BOOT = "4.2";

    /** Does not advise a later Highlander, because there may be none yet. */
    static final String REMEDY =
            "Use Spring Boot " + LATEST_BOOT + " or earlier, with the version of that library that Boot manages.";

    static final Map<String, String> LATEST = Map.of(
            "org.springframework.integration", "7.2",
            "org.springframework.kafka", "4.2",
            "org.springframework.amqp", "4.2",
            "org.springframework.jms", "7.1");

    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private TestedVersions() {}

    static void warnIfNewer(Class<?> type) {
        warnIfNewer(type.getName(), type.getPackage().getImplementationVersion());
    }

    /** {@code version} is null in a jar that merges several libraries. */
    static void warnIfNewer(String type, @Nullable String version) {
        LATEST.forEach((library, tested) -> {
            if (version != null && type.startsWith(library) && isOlder(tested, version) && WARNED.add(library)) {
                System.getLogger("dev.highlander.spring")
                        .log(
                                Level.WARNING,
                                "Highlander is tested with " + library + " up to " + tested + ", so with " + version
                                        + " a stop may lose or repeat messages. " + REMEDY);
            }
        });
    }

    /** Compares only the major and the minor version. */
    static boolean isOlder(String version, String other) {
        return Arrays.compare(majorAndMinor(version), majorAndMinor(other)) < 0;
    }

    private static int[] majorAndMinor(String version) {
        return Stream.of(version.split("\\D+", -1))
                .filter(part -> part.matches("\\d{1,9}"))
                .limit(2)
                .mapToInt(Integer::parseInt)
                .toArray();
    }
}
