package dev.highlander;

import dev.highlander.internal.access.DatabaseAccess;
import dev.highlander.internal.status.StatusReader;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.Access;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import java.util.List;
import java.util.Objects;

/**
 * The state of all keys of a namespace, in the same form for every lock service. A node gets it from {@link Highlander#status()}.
 *
 * @param keys the keys that some node holds or waits for, sorted by key. If a run goes on without its lock, its node is the holder
 * @param standstills the nodes that are drained and the keys that are paused
 * @param gaps sentences that say why this status may be incomplete, such as the nodes that did not answer; usually none
 */
public record Status(List<KeyDirectory.Entry> keys, List<Standstill> standstills, List<String> gaps) {
    public Status {
        keys = List.copyOf(keys);
        standstills = List.copyOf(standstills);
        gaps = List.copyOf(gaps);
    }

    /** Returns the status of the default namespace. See {@link #of(LockSettings)}. */
    public static Status of(String url) throws InterruptedException {
        return of(LockSettings.of(url));
    }

    /**
     * Asks a lock service for its status, from a program that is not one of its nodes. Blocks.
     *
     * @throws IllegalArgumentException if the URL or a setting is wrong
     * @throws LocksUnavailableException if the lock service can't be asked
     * @throws UnsupportedOperationException if it can't list its keys
     */
    public static Status of(LockSettings settings) throws InterruptedException {
        Objects.requireNonNull(settings, "settings");
        LockService service = LockServices.of(Context.PLAIN).find(settings);
        try (Access access = DatabaseAccess.once(service)) {
            return StatusReader.read(access);
        }
    }
}
