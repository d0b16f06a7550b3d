/** Keeps the records of the record protocol in Redis or Valkey. */
@NullMarked
package dev.highlander.redis.internal;

import org.jspecify.annotations.NullMarked;
