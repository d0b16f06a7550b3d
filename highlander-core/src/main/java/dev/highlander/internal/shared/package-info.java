/**
 * The records that nodes share beside their locks, and the format of their texts.
 *
 * <p>A record is kept by {@link dev.highlander.internal.shared.StoredRequests} where the lock service has notes, and by
 * {@link dev.highlander.internal.shared.Gossip} elsewhere. Only Highlander's own modules may use this package.
 *
 * <p>This package has no threads. Each {@code SharedRecord} has a {@code Stamp}, and the later stamp wins, so messages
 * may arrive twice or out of order. {@code MessageCodec} writes and reads the words of a message.
 */
@NullMarked
package dev.highlander.internal.shared;

import org.jspecify.annotations.NullMarked;
