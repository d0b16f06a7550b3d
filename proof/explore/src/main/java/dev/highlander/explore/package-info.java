/**
 * Explores every order of events of a few nodes that run the shipped classes, and has the clock and the judge of simulations. Only the
 * tests of Highlander's lock services use it.
 */
@org.jspecify.annotations.NullMarked
package dev.highlander.explore;
