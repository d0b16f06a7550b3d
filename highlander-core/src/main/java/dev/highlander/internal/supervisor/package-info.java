/**
 * The built-in kinds of children (tasks, services and commands), and the threads that they run on.
 *
 * <p>Only {@code dev.highlander.supervisor} may use this package. It can change in any version.
 */
@NullMarked
package dev.highlander.internal.supervisor;

import org.jspecify.annotations.NullMarked;
