/**
 * Reads the state of a namespace, and decides what needs a person. {@code highlander status} and all pages show this one result.
 *
 * <p>{@code NamespaceReader} collects a {@link Reading} on the caller's thread. All other classes are pure: {@link Verdict#of} sorts the
 * reading into {@code KeyFacts}, {@code KeyRules} and {@code JobRules} judge each key, and {@code NodeRules} the nodes.
 *
 * <p>Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.verdict;

import org.jspecify.annotations.NullMarked;
