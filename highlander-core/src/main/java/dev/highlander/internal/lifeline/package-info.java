/**
 * Certificates of death: the listener of a process, challenges to the listeners of others, and the decision that one of them is
 * dead. Lock services use them through {@link dev.highlander.spi.Lifelines}.
 */
@NullMarked
package dev.highlander.internal.lifeline;

import org.jspecify.annotations.NullMarked;
