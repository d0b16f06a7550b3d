/**
 * Describes a singleton. {@code SingletonReporter} tells the log and the listeners, in the words of {@code LogLines}. {@code WorkCondition}
 * answers the status, the metrics and the health, from what the watches have seen.
 *
 * <p>These classes only read a {@code SingletonView}, so they can neither start nor stop a child.
 *
 * <p>Only Highlander's own modules may use this package. It can change in any version.
 */
@NullMarked
package dev.highlander.internal.singleton.report;

import org.jspecify.annotations.NullMarked;
