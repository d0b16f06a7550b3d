/**
 * Finds out whether two applications, or two stages of one application, claim the same keys. Only Highlander's own modules may use this
 * package.
 *
 * <p>This package has no threads. {@code KeyCollisionWatch} uses messages to find keys that another application claims too,
 * {@code KeyOwners} asks before a start, and {@code Stages} tells staging from production.
 */
@NullMarked
package dev.highlander.internal.clash;

import org.jspecify.annotations.NullMarked;
