/**
 * The records that nodes share beside their locks, and the format of their texts.
 *
 * <p>A record is kept by {@link dev.highlander.internal.shared.StoredRequests} where the lock service has notes, and by
 * {@link dev.highlander.internal.shared.Gossip} elsewhere. Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.shared;

import org.jspecify.annotations.NullMarked;
