/**
 * Reads the status of a namespace.
 */
@NullMarked
package dev.highlander.internal.status;

import org.jspecify.annotations.NullMarked;
