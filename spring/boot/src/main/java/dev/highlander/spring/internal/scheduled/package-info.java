/**
 * Turns the {@code @Scheduled} methods of singletons into jobs, with the settings of their schedulers. Only
 * Highlander may use this package.
 */
@NullMarked
package dev.highlander.spring.internal.scheduled;

import org.jspecify.annotations.NullMarked;
