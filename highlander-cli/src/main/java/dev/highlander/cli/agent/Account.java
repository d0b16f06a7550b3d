package dev.highlander.cli.agent;

import dev.highlander.cli.run.Program;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A user of this machine. */
public record Account(String name, String uid, String gid, String home) {
    private static final long LOOKUP_SECONDS = 10;

    /** The user of this process. In a container, it may have a number only. */
    public static Account own(Map<String, String> environment) {
        try {
            Path self = Path.of("/proc/self");
            String uid = Files.getAttribute(self, "unix:uid").toString();
            String gid = Files.getAttribute(self, "unix:gid").toString();
            return named(uid, environment).orElse(new Account(uid, uid, gid, "/"));
        } catch (IOException | UnsupportedOperationException _) { // a system without /proc can still check a file
            return new Account(System.getProperty("user.name"), "", "", System.getProperty("user.home"));
        }
    }

    /** Asks the name service, so that users of LDAP are found too. {@code user} is a name or a number. */
    static Optional<Account> named(String user, Map<String, String> environment) {
        List<String> fields = entry("passwd", user, environment);
        return fields.size() < 7
                ? Optional.empty()
                : Optional.of(new Account(fields.get(0), fields.get(2), fields.get(3), fields.get(5)));
    }

    /** Whether the account or its password has expired, by the rules of shadow(5). Only root can see that. */
    boolean hasExpired(Instant now, Map<String, String> environment) {
        List<Long> days = entry("shadow", name, environment).stream()
                .map(field -> field.matches("\\d{1,9}") ? Long.parseLong(field) : -1)
                .toList();
        if (days.size() < 8) {
            return false;
        }
        long today = Duration.between(Instant.EPOCH, now).toDays();
        long changed = days.get(2);
        long maxAge = days.get(4);
        long end = days.get(7);
        return (end >= 0 && today >= end) || changed == 0 || (changed > 0 && maxAge >= 0 && today - changed > maxAge);
    }

    private static List<String> entry(String database, String user, Map<String, String> environment) {
        Path getent = Program.find("getent", environment).orElse(null);
        if (getent == null) {
            return List.of();
        }
        try {
            Process lookup = new ProcessBuilder(getent.toString(), database, "--", user)
                    .redirectError(Redirect.DISCARD)
                    .start();
            return Program.endsWithin(lookup, LOOKUP_SECONDS)
                    ? List.of(new String(lookup.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split(":", -1))
                    : List.of();
        } catch (IOException _) {
            return List.of();
        }
    }

    public boolean isRoot() {
        return uid.equals("0");
    }
}
