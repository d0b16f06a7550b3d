package dev.highlander.cli.jobfile;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.highlander.cli.log.MachineZone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings that cron takes from the machine instead of the crontab.
 *
 * @param zone empty if it has no name
 * @param zoneWithoutTz the zone of {@code /etc/localtime}, which cron uses if {@code TZ} is set only in the present shell
 * @param locale the variables of the machine's locale, which may differ from those of the present shell
 * @param otherVariables the names of the other variables in {@code /etc/environment}
 * @param hasLimits whether {@code limits.conf} sets any limit
 * @param user the present user
 * @param lacksHome whether a user is known to have no home that it may enter
 */
public record CronSurroundings(
        Optional<ZoneId> zone,
        Optional<ZoneId> zoneWithoutTz,
        Map<String, String> locale,
        Set<String> otherVariables,
        boolean hasLimits,
        boolean canMail,
        String user,
        Predicate<String> lacksHome) {
    /** Later files win. Debian's cron reads the first and the last, and cronie inherits the second from systemd. */
    private static final List<String> VARIABLES = List.of("etc/environment", "etc/locale.conf", "etc/default/locale");

    /** Like PAM, this ignores a line that it can't read, and all that follows a {@code #}. */
    private static final Pattern VARIABLE = Pattern.compile("\\s*(?:export\\s+)?(\\w+)=[\"']?([^\"'#]*)");

    /** Reads the files below {@code root}. */
    public static CronSurroundings read(
            Path root, Map<String, String> environment, String user, Predicate<String> lacksHome) {
        Map<String, String> locale = new TreeMap<>(Map.of("LANG", "C")); // or a job would inherit the agent's
        Map<String, String> others = new TreeMap<>();
        VARIABLES.stream()
                .map(root::resolve)
                .flatMap(CronSurroundings::lines)
                .map(VARIABLE::matcher)
                .filter(Matcher::lookingAt)
                .forEach(found -> (found.group(1).matches("LANG|LANGUAGE|LC_[A-Z]+") ? locale : others)
                        .put(found.group(1), found.group(2).strip()));
        return new CronSurroundings(
                MachineZone.find(environment, root),
                MachineZone.find(Map.of(), root),
                locale,
                others.keySet(),
                hasLimits(root.resolve("etc/security")),
                Files.isExecutable(root.resolve("usr/sbin/sendmail")),
                user,
                lacksHome);
    }

    private static boolean hasLimits(Path folder) {
        List<Path> files = new ArrayList<>(List.of(folder.resolve("limits.conf")));
        try (Stream<Path> more = Files.list(folder.resolve("limits.d"))) {
            more.filter(file -> file.toString().endsWith(".conf")).forEach(files::add);
        } catch (IOException _) {
            // The folder is optional.
        }
        return files.stream().flatMap(CronSurroundings::lines).anyMatch(line -> !line.matches("\\s*(#.*)?"));
    }

    private static Stream<String> lines(Path file) {
        try {
            return Files.readString(file, ISO_8859_1).lines();
        } catch (IOException _) {
            return Stream.empty(); // Each of these files is optional.
        }
    }
}
