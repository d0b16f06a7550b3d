package dev.highlander.postgres;

import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Namespace;
import java.time.Duration;
import java.util.List;

/** Reads the keys as a visitor does, but lets a test choose how long the nodes may take to answer. */
public final class ListedKeys {
    private ListedKeys() {}

    public static List<KeyDirectory.Entry> read(DatabaseUrl url, Namespace namespace, Duration timeout) {
        return KeyReader.read(Visits.to(url, "highlander-status"), namespace, timeout, gaps -> {});
    }
}
