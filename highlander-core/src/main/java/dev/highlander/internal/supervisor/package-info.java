/**
 * The built-in kinds of children (tasks, services and commands), and the threads that they run on.
 *
 * <p>A recipe such as {@code TaskStart} starts a child such as {@code TaskChild}, which runs the task on a thread from
 * {@code ChildThreads} and interrupts that thread to stop it. {@code ServiceChild} and {@code CommandChild} are the
 * children for a service and for a process.
 *
 * <p>Only Highlander's core may use this package. It can change in any version.
 */
@NullMarked
package dev.highlander.internal.supervisor;

import org.jspecify.annotations.NullMarked;
