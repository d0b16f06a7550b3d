/** How Highlander makes its threads. Only its own modules may use this package, so it is free to change. */
@NullMarked
package dev.highlander.internal.thread;

import org.jspecify.annotations.NullMarked;
