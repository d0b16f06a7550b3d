/** Redis or Valkey as a lock service. Start at {@link dev.highlander.redis.RedisLocks}. */
@NullMarked
package dev.highlander.redis;

import org.jspecify.annotations.NullMarked;
