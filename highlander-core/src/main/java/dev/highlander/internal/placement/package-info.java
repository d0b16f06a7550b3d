/**
 * Decides which node should get a key.
 */
@NullMarked
package dev.highlander.internal.placement;

import org.jspecify.annotations.NullMarked;
