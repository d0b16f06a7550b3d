package dev.highlander.embedded;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;
import org.tukaani.xz.XZInputStream;

/** The programs of one version of Postgres, unpacked once per version and user. */
record Installation(int major, Path home) {
    private static final String PLATFORM = platform();
    private static final Map<Integer, Installation> KNOWN = new ConcurrentHashMap<>();

    /** Of which majors the class path holds the programs for this machine. */
    static SortedSet<Integer> majors() {
        SortedSet<Integer> present = new TreeSet<>();
        for (String major : versions().stringPropertyNames()) {
            if (Installation.class.getResource(archive(Integer.parseInt(major))) != null) {
                present.add(Integer.valueOf(major));
            }
        }
        return present;
    }

    /** The reason why no major can be started here. */
    static Optional<String> missing() {
        return majors().isEmpty()
                ? Optional.of(
                        "There is no Postgres for " + PLATFORM + " in this build. It comes with builds on Linux and"
                                + " macOS, on amd64 and arm64, unless postgres.absent is set.")
                : Optional.empty();
    }

    static void require(int major) {
        missing().ifPresent(reason -> {
            throw new TestAbortedException(reason);
        });
        if (!majors().contains(major)) {
            throw new PostgresServerException("no Postgres " + major + " for " + PLATFORM + " on the class path, which"
                    + " has the majors " + majors() + ". A build has 14 and 18, with -Pmajors also 15, 16 and 17.");
        }
    }

    static Installation of(int major, Workspace workspace) {
        return KNOWN.computeIfAbsent(major, m -> {
            try {
                String name = versions().getProperty(Integer.toString(m)) + "-" + PLATFORM;
                return new Installation(m, workspace.cached(name, folder -> unpack(m, folder)));
            } catch (IOException e) {
                throw new PostgresServerException("cannot unpack Postgres " + m + ": " + e.getMessage(), e);
            }
        });
    }

    Path program(String name) {
        return home.resolve("bin").resolve(name);
    }

    /** The server may run under another account, so everybody may read its files, whatever the umask is. */
    private static void unpack(int major, Path target) throws IOException {
        String script = "umask 022; exec tar -xof - -C \"$1\"";
        try (InputStream archive = Objects.requireNonNull(Installation.class.getResourceAsStream(archive(major)))) {
            Programs.Result tar =
                    Programs.run(List.of("/bin/sh", "-c", script, "sh", target.toString()), new XZInputStream(archive));
            if (tar.exit() != 0) {
                throw new IOException("tar failed: " + tar.output());
            }
        }
    }

    static void remove(Path folder) throws IOException {
        if (Files.exists(folder)) {
            List<Path> deepestFirst;
            try (Stream<Path> files = Files.walk(folder)) {
                deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            }
            for (Path path : deepestFirst) {
                Files.delete(path);
            }
        }
    }

    private static String archive(int major) {
        return "/postgres/" + major + "/postgres-" + PLATFORM + ".txz";
    }

    private static Properties versions() {
        Properties versions = new Properties();
        try (@Nullable InputStream in = Installation.class.getResourceAsStream("versions.properties")) {
            versions.load(Objects.requireNonNull(in));
            return versions;
        } catch (IOException e) {
            throw new PostgresServerException("versions.properties cannot be read", e);
        }
    }

    private static String platform() {
        String os = System.getProperty("os.name").toLowerCase(Locale.ROOT);
        String arch = System.getProperty("os.arch");
        return (os.startsWith("mac") ? "darwin" : os)
                + "-"
                + switch (arch) {
                    case "amd64", "x86_64" -> "x86_64";
                    case "aarch64" -> "arm_64";
                    default -> arch;
                };
    }
}
