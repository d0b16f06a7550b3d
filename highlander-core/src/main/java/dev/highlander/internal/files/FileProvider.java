package dev.highlander.internal.files;

import dev.highlander.lock.LockSettings;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider;
import dev.highlander.spi.ServiceUrl;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;

/** Provides lock files: {@code file:///directory}, or {@code file:} for a directory of this user's own. */
public final class FileProvider implements LockServiceProvider {
    private static final String EXAMPLE = "file:///var/lock/app";

    /** Called by the service loader. */
    public FileProvider() {}

    @Override
    public String name() {
        return "file";
    }

    @Override
    public String example() {
        return EXAMPLE;
    }

    @Override
    public Set<String> settings() {
        return Set.of("directory");
    }

    @Override
    public LockService configure(LockSettings settings, Context context) {
        ServiceUrl url = ServiceUrl.of(settings, this);
        String path = path(url.location());
        String beside = url.get("directory").orElse(path);
        if (!path.isEmpty() && !Path.of(path).equals(Path.of(beside))) {
            throw new IllegalArgumentException("The URL names the directory " + path + ", and a setting names " + beside
                    + ". Give only one of them.");
        }
        if (beside.isBlank() && url.get("directory").isPresent()) {
            throw url.invalid("directory", "the directory of the lock files, or leave the setting out");
        }
        return new FileService(settings.namespace(), beside.isEmpty() ? null : Path.of(beside));
    }

    /** Refuses a relative path, because processes in different working directories would not exclude each other. */
    private static String path(String location) {
        String path = location;
        if (location.startsWith("//")) {
            path = location.substring(location.startsWith("//localhost/") ? "//localhost".length() : 2);
            if (!path.isEmpty() && !path.startsWith("/") && !Path.of(path).isAbsolute()) {
                throw new IllegalArgumentException(
                        "The URL of the lock files has two slashes, so it names a host. Write"
                                + " three before an absolute path, as in " + EXAMPLE + ".");
            }
        }
        path = Windows.IS_HERE ? withDrive(path) : path;
        if (!path.isEmpty() && !Path.of(path).isAbsolute()) {
            throw new IllegalArgumentException("The URL of the lock files has the relative path " + path
                    + ". Write the whole path, as in " + EXAMPLE + ".");
        }
        return path;
    }

    /** A path without a drive is on the system's drive, because the current drive differs between processes. */
    private static String withDrive(String path) {
        if (path.matches("/[A-Za-z]:.*")) {
            return path.substring(1);
        }
        return path.matches("/(?!/).*") ? Objects.requireNonNullElse(System.getenv("SystemDrive"), "C:") + path : path;
    }
}
