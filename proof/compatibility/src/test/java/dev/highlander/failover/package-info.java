/** Drills of runs that reserve their key. They are in this module because they need Spring, the agent and a released version. */
@NullMarked
package dev.highlander.failover;

import org.jspecify.annotations.NullMarked;
