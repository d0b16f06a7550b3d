package dev.highlander.jdbc.internal.protocol;

import org.jspecify.annotations.Nullable;

/**
 * How far a life has come on its way to a new incarnation of the server (rule 13).
 *
 * @param target the new server, or null before the look at it
 * @param hasReadKeys whether the holds were compared with the rows of that server. Releases make another read necessary
 */
record ServerChange(@Nullable Server target, boolean hasReadKeys) {
    static final ServerChange BEGUN = new ServerChange(null, false);
}
