/**
 * Makes the threads of Highlander, and sends its interrupts. Only Highlander's own modules may use this package, and it can change
 * in any version.
 */
@NullMarked
package dev.highlander.internal.thread;

import org.jspecify.annotations.NullMarked;
