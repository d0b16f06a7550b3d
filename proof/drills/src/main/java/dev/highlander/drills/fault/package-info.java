/**
 * The kinds of faults, and a proxy that falls silent. {@code Drill} and {@code CommandDrill} apply each kind.
 */
@NullMarked
package dev.highlander.drills.fault;

import org.jspecify.annotations.NullMarked;
