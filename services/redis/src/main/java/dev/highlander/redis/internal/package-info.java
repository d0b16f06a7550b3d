/**
 * Keeps the records of the record protocol in Redis or Valkey.
 *
 * <p>A write goes from {@code RedisStore} to {@code Primary}, which runs the script {@code store.lua} over a
 * {@code Link}. It then waits until a majority of the servers has acknowledged the write, because two servers may
 * accept writes after a failover. The write publishes a hint, upon which the other nodes read what has changed.
 *
 * <p>Requests block their callers, and take turns on one connection. One thread watches their deadlines, and another
 * listens for hints.
 */
@NullMarked
package dev.highlander.redis.internal;

import org.jspecify.annotations.NullMarked;
