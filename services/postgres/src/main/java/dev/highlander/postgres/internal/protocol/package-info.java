/**
 * The decisions of a session: the messages, the requests, and the machine that chooses them. No class here has threads, I/O
 * or a clock. Only this module may use this package.
 */
@NullMarked
package dev.highlander.postgres.internal.protocol;

import org.jspecify.annotations.NullMarked;
