/**
 * Collects the facts that the Actuator's endpoints report. Only Highlander may use this package.
 */
@NullMarked
package dev.highlander.spring.internal.actuator;

import org.jspecify.annotations.NullMarked;
