package dev.highlander.cli.agent;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The folder that keeps the end of each job's last output on this machine. Only the agent's user can read the files. */
public final class OutputFiles {
    private static final Path OF_MACHINE = Path.of("/var/log/highlander");
    private static final int READABLE_CHARS = 60;

    @Option(
            names = "--output-directory",
            paramLabel = "DIR",
            order = 51,
            description = "The folder for the last output of each job. Default: /var/log/highlander if this user may"
                    + " write there, and otherwise ~/.local/state/highlander.")
    private @Nullable Path given;

    /**
     * The end of the output of one start.
     *
     * @param token the token of its term
     */
    public record Kept(String node, long token, Instant began, byte[] bytes) {}

    public Path directory(Map<String, String> environment) {
        if (given != null) {
            return given;
        }
        if (Files.isWritable(Files.isDirectory(OF_MACHINE) ? OF_MACHINE : OF_MACHINE.resolveSibling(""))) {
            return OF_MACHINE;
        }
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        return state.isEmpty()
                ? Path.of(environment.getOrDefault("HOME", "/"), ".local", "state", "highlander")
                : Path.of(state, "highlander");
    }

    /** The name begins with the key for people. A hash keeps all keys and namespaces apart. */
    public static Path file(Path directory, Namespace namespace, Key key) {
        String text = key.normal().toString();
        String readable =
                text.substring(0, Math.min(text.length(), READABLE_CHARS)).replaceAll("[^A-Za-z0-9_-]", "_");
        UUID hash = UUID.nameUUIDFromBytes((namespace.name() + "\n" + text).getBytes(StandardCharsets.UTF_8));
        return directory.resolve(readable + "." + hash.toString().substring(0, 13) + ".log");
    }

    /** Replaces the file at once. A temporary file has the mode 600. */
    static void write(Path file, Kept output) throws IOException {
        Path directory = Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
        Path draft = Files.createTempFile(directory, ".", ".draft");
        try {
            try (OutputStream out = Files.newOutputStream(draft)) {
                out.write((output.began + " " + output.token + " " + output.node + "\n")
                        .getBytes(StandardCharsets.UTF_8));
                out.write(output.bytes);
            }
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Empty if there is no such file. */
    public static Optional<Kept> read(Path file) throws IOException {
        byte[] all;
        try (InputStream in = Files.newInputStream(file)) {
            all = in.readNBytes(2 * JobOutput.KEPT_BYTES);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        try {
            int end = new String(all, StandardCharsets.ISO_8859_1).indexOf('\n');
            String[] head = new String(all, 0, end, StandardCharsets.UTF_8).split(" ", 3);
            return Optional.of(new Kept(
                    head[2],
                    Long.parseLong(head[1]),
                    Instant.parse(head[0]),
                    Arrays.copyOfRange(all, end + 1, all.length)));
        } catch (IndexOutOfBoundsException | NumberFormatException | DateTimeParseException e) {
            throw new IOException("its first line is damaged", e);
        }
    }
}
