/**
 * Runs the singletons of one node: the machine that decides, its runner, the terms and the log.
 *
 * <p>Only {@code dev.highlander} may use this package. It can change in any version.
 */
@NullMarked
package dev.highlander.internal.singleton;

import org.jspecify.annotations.NullMarked;
