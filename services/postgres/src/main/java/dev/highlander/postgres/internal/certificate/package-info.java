/**
 * Certificates of death: challenges to the lifelines of other processes, and the decision that one of them is dead. Only
 * this module may use this package.
 */
@NullMarked
package dev.highlander.postgres.internal.certificate;

import org.jspecify.annotations.NullMarked;
