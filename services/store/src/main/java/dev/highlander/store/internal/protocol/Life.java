package dev.highlander.store.internal.protocol;

import dev.highlander.spi.Moment;
import dev.highlander.store.spi.Item;
import org.jspecify.annotations.Nullable;

/** One life of this node in the store. A life that has ended never goes on. */
final class Life {
    final String id;
    final String name;
    final Moment began;

    /** The latest version that this node knows, from a reply or a view; null until the creation is answered. */
    @Nullable
    Item latest;

    /** When the latest heartbeat in a view was sent; null until a view has shown the life. */
    @Nullable
    Moment confirmed;

    /** The time of the write that {@link #confirmed} is about. */
    long confirmedWrite;

    long beatAt;
    /** Texts are written at once, unless a heartbeat has just failed. */
    long textsAt;
    /** When the latest heartbeat that was answered has to be in the view. */
    long showsBy = Long.MAX_VALUE;

    /** Whether the latest list was asked for after the creation was answered. */
    boolean existedAtListRequest;
    /** Whether such a list has arrived. A view that lacks the record then shows that it has vanished. */
    boolean isListed;

    Life(String id, Moment began) {
        this.id = id;
        this.name = RecordNames.ofLife(id);
        this.began = began;
    }

    boolean isRecordOf(@Nullable ParsedRecord parsed) {
        return parsed != null && latest != null && parsed.item().birth().equals(latest.birth()) && !parsed.isOver();
    }
}
