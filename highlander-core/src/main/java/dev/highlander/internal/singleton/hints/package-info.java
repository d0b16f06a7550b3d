/**
 * Connects a singleton to requests, placement, location and the pod label. Begin with {@code SingletonHints}. The roles and
 * {@code SameMachineGroup} keep the jobs of an agent on one machine.
 *
 * <p>These classes read a {@code SingletonView}, and act only through {@code HintEvents}.
 *
 * <p>Only Highlander's own modules may use this package. It can change in any version.
 */
@NullMarked
package dev.highlander.internal.singleton.hints;

import org.jspecify.annotations.NullMarked;
