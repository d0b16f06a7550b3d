/**
 * Runs {@code @Scheduled} methods on the instance that holds their key, and records the ticks of cron schedules. Only
 * Highlander may use this package.
 */
@NullMarked
package dev.highlander.spring.internal.scheduled;

import org.jspecify.annotations.NullMarked;
