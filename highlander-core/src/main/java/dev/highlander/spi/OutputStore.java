package dev.highlander.spi;

import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;

/**
 * Stores the end of each job's last output for one namespace, so that {@code highlander logs} can read it on any machine. Output may
 * hold secrets. So the place must have rights of its own, apart from keys, notes and records.
 *
 * <p>All methods block, for a bounded time, and never use more connections than the {@link JobRecords} do. They throw
 * {@link LocksUnavailableException}, with a remedy, if they fail. A node may create the place only in {@link #version},
 * {@link #replace}, and {@link #retain} with some keys. A visitor only reads and removes.
 */
public interface OutputStore {
    /** Output is deleted when nobody has written or retained it for this long. */
    Duration RETENTION = Duration.ofDays(30);

    /** The {@link JobRecords} of a lock service implement this if it can store output. */
    interface Source {
        Optional<OutputStore> outputs();
    }

    /** Returns the store beside these records; empty if the lock service has none. Does not connect. */
    static Optional<OutputStore> beside(JobRecords records) {
        return records instanceof Source source ? source.outputs() : Optional.empty();
    }

    /** Returns the version of a key's output, or an empty text if there is no output. */
    String version(Key key);

    /**
     * Writes a key's output, but only if its version is still {@code expected}. The write need not survive a crash.
     *
     * @param version at most 40 digits, lower-case letters and dashes. No two writes have the same
     * @param content any bytes, at most 100,000
     * @return false if the version is another one, perhaps through a first attempt of this call
     */
    boolean replace(Key key, String expected, String version, byte[] content);

    Optional<byte[]> read(Key key);

    void remove(Key key);

    /** Keeps the output of these keys for another {@link #RETENTION}, and deletes expired output of all namespaces. */
    void retain(Collection<Key> keys);
}
