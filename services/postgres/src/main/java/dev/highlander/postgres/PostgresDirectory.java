package dev.highlander.postgres;

import dev.highlander.lock.Namespace;
import java.time.Duration;
import java.util.List;

/**
 * Reads who holds each key of a namespace and who waits for it.
 *
 * @deprecated {@link dev.highlander.Status#of(dev.highlander.lock.LockSettings)} does this for every lock service
 */
@Deprecated(since = "0.3.0")
public final class PostgresDirectory {
    private PostgresDirectory() {}

    /**
     * Reads the keys of {@code namespace}, sorted, and waits for the nodes' answers for at most {@code timeout}.
     *
     * @throws UnavailableException if the server can't be asked
     */
    public static List<KeyStatus> read(DatabaseUrl url, Namespace namespace, Duration timeout) {
        return KeyReader.read(Visits.to(url, "highlander-status"), namespace, timeout, gaps -> {}).stream()
                .map(entry -> new KeyStatus(
                        entry.key(),
                        entry.holder(),
                        KeyStatus.State.valueOf(entry.state().name()),
                        entry.waiting().orElseThrow()))
                .toList();
    }
}
