/**
 * Reads the status of a namespace, on the caller's thread. {@code StatusReader} lists the keys, reads the stored drains
 * and pauses, and asks the nodes for those that are not stored. If one of the last two steps fails, the status says so
 * and still shows the rest.
 *
 * <p>Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.status;

import org.jspecify.annotations.NullMarked;
