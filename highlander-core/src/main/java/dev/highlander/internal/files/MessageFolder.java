package dev.highlander.internal.files;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The messages of one namespace, a file for each. Their names begin with the time in microseconds, so they sort in the
 * order of sending. Any node deletes the old messages that it sees.
 *
 * <p>Used by one thread at a time.
 */
public final class MessageFolder {
    /** How long a text is kept. Listeners poll far more often. */
    public static final Duration KEPT = Duration.ofSeconds(10);

    private final TextFolder texts;
    private final UUID run;
    private Set<String> seen = Set.of();
    private long last;

    public MessageFolder(Path directory, Namespace namespace, UUID run) {
        this.texts = new TextFolder(directory, "messages", namespace, run);
        this.run = run;
    }

    void write(String text, Instant now) throws IOException {
        last = Math.max(last + 1, micros(now));
        texts.write(String.format(Locale.ROOT, "%019d-%s", last, run), text);
    }

    Optional<Problem> problem() {
        Path folder = texts.path();
        if (!Files.isDirectory(folder) || (Files.isReadable(folder) && Files.isWritable(folder))) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                "MESSAGES_DENIED",
                "The user " + LocalNotes.user() + " may not read and write in " + folder
                        + ", so it can't send or answer requests.",
                "Let this user write there" + Windows.endOfAdvice("g+rwx")));
    }

    /** Skips the texts that exist now. */
    void skip() throws IOException {
        seen = new HashSet<>(texts.names());
    }

    /** The texts that came since the last call, the earliest first. */
    List<String> read(Instant now) throws IOException {
        List<String> names = texts.names();
        names.stream().filter(name -> seen.contains(name) && isOld(name, now)).forEach(this::delete);
        List<String> unseen =
                names.stream().filter(name -> !seen.contains(name)).toList();
        seen = new HashSet<>(names);
        return List.copyOf(texts.read(unseen, (_, _) -> {}).values());
    }

    private void delete(String name) {
        try {
            texts.write(name, "");
        } catch (IOException _) {
            // The file belongs to another user.
        }
    }

    /** Whether a text's timestamp is too far from now: the text is old, or its sender's clock was ahead. */
    private static boolean isOld(String name, Instant now) {
        try {
            long sent = Long.parseLong(name.substring(0, name.indexOf('-')));
            return Math.abs(micros(now) - sent) > KEPT.toNanos() / 1000;
        } catch (NumberFormatException | StringIndexOutOfBoundsException _) {
            return true; // Highlander did not write this file
        }
    }

    private static long micros(Instant now) {
        return now.getEpochSecond() * 1_000_000 + now.getNano() / 1000;
    }
}
