package dev.highlander.cli.input;

import dev.highlander.postgres.DatabaseUrl;
import dev.highlander.postgres.internal.url.PasswordFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Finds the password of a Postgres by the rules of libpq, and refuses files with secrets that other users can read. */
public final class Passwords {
    private static final String VARIABLE = "PGPASSWORD";
    private static final String FILE_VARIABLE = "PGPASSFILE";
    /** The system property that overrides the driver's password file. */
    private static final String FILE_PROPERTY = "org.postgresql.pgpassfile";

    private Passwords() {}

    /**
     * Adds the password of the environment to a {@code url} that has none. Without such a password, the driver reads the
     * password file before each connection. Like libpq, this method disables a password file that other users can access.
     */
    public static DatabaseUrl complete(DatabaseUrl url, Map<String, String> environment, Consumer<String> warnings) {
        if (url.properties().containsKey("password")) {
            return url;
        }
        String password = environment.getOrDefault(VARIABLE, "");
        if (!password.isEmpty()) {
            return url.withPassword(password);
        }
        Path file = url.passwordFile().orElseGet(() -> file(environment));
        if (isOthersToo(file)) {
            warnings.accept("The password file " + PrintableText.of(file.toString())
                    + " is not read, since users other than its owner can read it. Run chmod 600 on it.");
            System.setProperty(FILE_PROPERTY, "/dev/null");
        } else if (file.toFile().length() > PasswordFile.MAX_BYTES) { // the driver would read it into memory
            throw FailedException.usage("The password file " + PrintableText.of(file.toString()) + " has more than "
                    + PasswordFile.MAX_BYTES + " bytes. Shorten it, or name another file.");
        }
        return url;
    }

    private static Path file(Map<String, String> environment) {
        String named = environment.getOrDefault(FILE_VARIABLE, "");
        try {
            return named.isBlank() ? Path.of(System.getProperty("user.home"), ".pgpass") : Path.of(named.strip());
        } catch (InvalidPathException _) {
            throw FailedException.usage("The value of " + FILE_VARIABLE + " is not a file name. Correct it.");
        }
    }

    private static boolean isOthersToo(Path file) {
        try {
            PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class);
            return attributes.isRegularFile()
                    && attributes.permissions().stream()
                            .anyMatch(each -> !each.name().startsWith("OWNER_"));
        } catch (IOException | UnsupportedOperationException _) {
            return false; // The file is missing, or this system has no POSIX permissions.
        }
    }

    /**
     * Refuses a file with a secret if other users can read it. Group access is allowed if root owns the file.
     *
     * @param otherwise a second remedy for the message
     */
    public static void refuseReadable(String what, Path file, String otherwise) {
        try {
            PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class);
            Set<PosixFilePermission> permissions = attributes.permissions();
            boolean byGroup = permissions.contains(PosixFilePermission.GROUP_READ)
                    && !attributes.owner().getName().equals("root");
            if (attributes.isRegularFile() && (byGroup || permissions.contains(PosixFilePermission.OTHERS_READ))) {
                throw FailedException.usage(what + " " + PrintableText.of(file.toString())
                        + " has a password, and users other than its owner can read it. Run chmod 600 on it (or 640 if"
                        + " root owns it)" + otherwise + ".");
            }
        } catch (IOException | UnsupportedOperationException _) {
            return; // This system has no POSIX permissions.
        }
    }
}
