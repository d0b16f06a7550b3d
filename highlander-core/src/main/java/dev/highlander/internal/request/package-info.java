/**
 * Moves, drains and pauses.
 */
@NullMarked
package dev.highlander.internal.request;

import org.jspecify.annotations.NullMarked;
