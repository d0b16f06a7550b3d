/**
 * The files behind {@link dev.highlander.lock.LocalLocks}: lock files, their directory, and the folders of messages and notes.
 *
 * <p>Only Highlander's core may use this package. Its classes can change in any version; the formats of its files can't.
 */
@NullMarked
package dev.highlander.internal.files;

import org.jspecify.annotations.NullMarked;
