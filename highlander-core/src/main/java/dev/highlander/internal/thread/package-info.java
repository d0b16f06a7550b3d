/**
 * Makes the threads of Highlander. Only Highlander's own modules may use this package, and it can change in any
 * version.
 */
@NullMarked
package dev.highlander.internal.thread;

import org.jspecify.annotations.NullMarked;
