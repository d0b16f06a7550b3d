/**
 * The files behind {@link dev.highlander.lock.LocalLocks}: lock files, their directory, and the folders of messages and notes.
 *
 * <p>{@code LocalLocks} has one thread, which also reads and writes messages and notes. The records of jobs are read
 * and written on the caller's thread.
 *
 * <p>A claim goes like this:
 *
 * <ol>
 *   <li>{@code LockDirectory} has found and checked the directory, in which each key has one {@code LockFile}.
 *   <li>The claim queues behind the other claims of this JVM. While another process has the operating system's lock,
 *       the file is tried at intervals.
 *   <li>The new holder writes a {@code LockRecord} with the next token.
 *   <li>The lock ends with its release or with the process, so it needs no lease.
 * </ol>
 *
 * <p>Never open a lock file outside {@code LockFile}, because a POSIX process loses its lock when it closes any
 * descriptor of the file.
 *
 * <p>Only Highlander's core may use this package. Its classes can change in any version; the formats of its files can't.
 */
@NullMarked
package dev.highlander.internal.files;

import org.jspecify.annotations.NullMarked;
