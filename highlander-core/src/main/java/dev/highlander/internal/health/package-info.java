/** The health of one node, as {@code run}, the agent and Spring report it. It needs no I/O, and says nothing about other nodes. */
@NullMarked
package dev.highlander.internal.health;

import org.jspecify.annotations.NullMarked;
