package dev.highlander.cli.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the time zone as cron and {@code date} do: in {@code TZ}, or else in {@code /etc/localtime}. Java may prefer
 * {@code /etc/timezone}, which is often stale.
 */
public final class MachineZone {
    private MachineZone() {}

    /** Returns the zone, or empty if Java knows no name for it, as with {@code TZ=CET-1CEST}. {@code root} is the file system's root. */
    public static Optional<ZoneId> find(Map<String, String> environment, Path root) {
        String name = environment.getOrDefault("TZ", "/etc/localtime").replaceFirst("^:", "");
        if (!name.startsWith("/")) {
            return name.matches("|UTC0") ? named("UTC") : named(name);
        }
        try {
            Path file = root.resolve(name.substring(1));
            if (!Files.exists(file)) {
                return Files.isDirectory(root.resolve("etc")) ? named("UTC") : Optional.empty();
            }
            byte[] rules = Files.readAllBytes(file);
            Optional<ZoneId> linked = named(
                            (Files.isSymbolicLink(file) ? Files.readSymbolicLink(file) : file).toString())
                    .filter(zone -> fitsRules(zone, rules));
            return linked.isPresent() ? linked : copied(rules, root.resolve("usr/share/zoneinfo"));
        } catch (IOException | InvalidPathException _) {
            return Optional.empty();
        }
    }

    /** Takes only listed names, because {@code UTC+3} is west of Greenwich for the system, and east of it for Java. */
    private static Optional<ZoneId> named(String path) {
        return Optional.of(path.replaceFirst("^(.*/zoneinfo/)?(posix/)?", ""))
                .filter(ZoneId.getAvailableZoneIds()::contains)
                .map(ZoneId::of);
    }

    /**
     * Returns false if {@code zone} is UTC but the file has other rules. A container's {@code /etc/localtime} often links to UTC, so
     * mounting the host's file there replaces the rules of UTC. The last line of the file has the present rule, such as {@code UTC0}.
     */
    private static boolean fitsRules(ZoneId zone, byte[] rules) {
        return !zone.normalized().equals(ZoneOffset.UTC)
                || !new String(rules, StandardCharsets.ISO_8859_1).matches("(?s)TZif.*\n(?![A-Z]+0\n)[^\n]+\n");
    }

    /** Several names may have the same file. Europe/Berlin wins over its alias Arctic/Longyearbyen, and Europe/London over GB. */
    private static Optional<ZoneId> copied(byte[] rules, Path zones) throws IOException {
        Path table = zones.resolve("zone1970.tab"); // lists no aliases
        List<String> listed = Files.isReadable(table)
                ? List.of(Files.readString(table, StandardCharsets.ISO_8859_1).split("\\s", 0))
                : List.of();
        List<String> names = new ArrayList<>();
        for (String name : ZoneId.getAvailableZoneIds()) {
            Path file = zones.resolve(name);
            if (file.toFile().length() == rules.length
                    && Arrays.equals(Files.readAllBytes(file), rules)
                    && fitsRules(ZoneId.of(name), rules)) {
                names.add(name);
            }
        }
        return names.stream()
                .min(Comparator.comparing((String name) -> !listed.contains(name))
                        .thenComparing(name -> Files.isSymbolicLink(zones.resolve(name)))
                        .thenComparing(name -> !name.contains("/"))
                        .thenComparing(name -> name))
                .map(ZoneId::of);
    }
}
