package dev.highlander.store.internal.session;

import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.store.spi.Item;
import dev.highlander.time.Time;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the notes, and writes back those that the server has lost since the previous read. The end of a pause is a note too, so it is
 * written back over the pause itself. A note that vanishes without a noticed loss was deleted on purpose. Reads must take turns.
 */
final class NoteMemory {
    /** A node with a singleton tries to read every 10 s. Any other reader has probably missed requests, so it must write nothing back. */
    private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Shelf shelf;
    private final Time time;
    private Map<String, Item> known = Map.of();
    private long lossesWhenKnown;
    private long lastTry;

    NoteMemory(Shelf shelf, Time time) {
        this.shelf = shelf;
        this.time = time;
    }

    /** Returns the texts by their ids. Fails if a lost note can't be written, so that the caller goes on obeying what it knows. */
    Map<String, String> readAll() {
        if (time.nanos() - lastTry > MAX_IDLE_NANOS) {
            known = Map.of();
        }
        try {
            while (true) {
                long losses = shelf.losses();
                Map<String, Item> found = shelf.allItems();
                // A loss that is noticed during the read may have happened before or after it.
                if (losses == shelf.losses() && (losses == lossesWhenKnown || !writeBack(found))) {
                    known = found;
                    lossesWhenKnown = losses;
                    return Shelf.textsOf(found);
                }
            }
        } finally {
            lastTry = time.nanos();
        }
    }

    /** Returns whether {@code found} lacks anything. The caller then reads again, because another writer may have been faster. */
    private boolean writeBack(Map<String, Item> found) {
        boolean lacksAny = false;
        for (var note : known.entrySet()) {
            Item stored = found.get(note.getKey());
            if (replaces(note.getValue(), stored)) {
                shelf.restore(note.getValue(), stored);
                lacksAny = true;
            }
        }
        return lacksAny;
    }

    /** A request that was made after the loss may have a low stamp, because its sender found no notes. Its time shows that it is newer. */
    private static boolean replaces(Item note, @Nullable Item stored) {
        return stored == null
                ? stampOf(note).isAfter(Stamp.NONE)
                : stampOf(note).isAfter(stampOf(stored))
                        && note.content().written() >= stored.content().written();
    }

    private static Stamp stampOf(Item note) {
        return SharedRecord.of(note.name(), Shelf.textOf(note)).stamp();
    }
}
