/**
 * Session advisory locks of Postgres as a lock service. Start with {@link dev.highlander.postgres.PostgresLocks}. The
 * packages under {@code internal} are not part of the API.
 */
@NullMarked
package dev.highlander.postgres;

import org.jspecify.annotations.NullMarked;
