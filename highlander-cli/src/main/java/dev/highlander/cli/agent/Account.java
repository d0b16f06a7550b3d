package dev.highlander.cli.agent;

import dev.highlander.cli.run.Program;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** A user of this machine. */
public record Account(String name, String uid, String gid, Path home) {
    private static final long LOOKUP_SECONDS = 10;

    /** The user of this process. In a container, it may have a number only. */
    public static Account own(Map<String, String> environment) {
        try {
            Path self = Path.of("/proc/self");
            String uid = Files.getAttribute(self, "unix:uid").toString();
            String gid = Files.getAttribute(self, "unix:gid").toString();
            return named(uid, environment).orElse(new Account(uid, uid, gid, Path.of("/")));
        } catch (IOException | UnsupportedOperationException e) { // a system without /proc can still check a file
            return new Account(System.getProperty("user.name"), "", "", Path.of(System.getProperty("user.home")));
        }
    }

    /** Asks the name service, so that users of LDAP are found too. {@code user} is a name or a number. */
    static Optional<Account> named(String user, Map<String, String> environment) {
        Path getent = Program.find("getent", environment).orElse(null);
        if (getent == null) {
            return Optional.empty();
        }
        try {
            Process lookup = new ProcessBuilder(getent.toString(), "passwd", "--", user)
                    .redirectError(Redirect.DISCARD)
                    .start();
            if (!Program.endsWithin(lookup, LOOKUP_SECONDS)) {
                return Optional.empty();
            }
            String[] fields = new String(lookup.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split(":", -1);
            return fields.length < 7
                    ? Optional.empty()
                    : Optional.of(new Account(fields[0], fields[2], fields[3], Path.of(fields[5])));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    public boolean isRoot() {
        return uid.equals("0");
    }
}
