/** Nodes of the previous release and of this version side by side, as during a rolling upgrade. */
@NullMarked
package dev.highlander.upgrade;

import org.jspecify.annotations.NullMarked;
