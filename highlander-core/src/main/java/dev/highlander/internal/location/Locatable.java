package dev.highlander.internal.location;

import dev.highlander.lock.Key;
import org.jspecify.annotations.Nullable;

/** A singleton of this node, as the {@link LocationRunner} sees it. Both methods return at once. */
public interface Locatable {
    Key key();

    /** The location to report to other nodes; null if this node does not have the key. */
    @Nullable
    ReportedLocation location();
}
