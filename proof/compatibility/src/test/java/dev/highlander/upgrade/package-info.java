/** Nodes of released versions and of this one side by side, as during a rolling upgrade. */
@NullMarked
package dev.highlander.upgrade;

import org.jspecify.annotations.NullMarked;
