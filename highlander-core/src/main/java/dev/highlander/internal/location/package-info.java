/**
 * Tells where keys are held.
 */
@NullMarked
package dev.highlander.internal.location;

import org.jspecify.annotations.NullMarked;
