/**
 * Child specs, the children that are started from them, and the supervisors of these children.
 *
 * <p>A child is started from a {@link dev.highlander.supervisor.ChildSpec}, ends by itself or is stopped, and tells
 * when it has ended. The starter of a child decides what its end means. A {@link dev.highlander.supervisor.Supervisor}
 * restarts it, perhaps together with its siblings, or gives up and ends itself.
 *
 * <p>A supervisor decides on one thread. The code of its children runs on other threads, so that a child that blocks
 * delays no decision. When a child ends, {@code SupervisorRunner} tells {@code SupervisorMachine}, which orders the
 * stops and starts that the strategy asks for. The runner carries out each start as a new {@code ChildRun}.
 */
@NullMarked
package dev.highlander.supervisor;

import org.jspecify.annotations.NullMarked;
