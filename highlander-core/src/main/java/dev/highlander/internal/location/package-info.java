/**
 * Tells programs on which node, and at which address, a singleton runs. A location is only a hint: it may be out of
 * date, and no lock depends on it. This package sees a singleton only as a {@code Locatable}.
 *
 * <p>{@code LocationMachine} decides, and {@code LocationRunner} runs it on one thread. A second thread calls the
 * listeners of locators. Neither thread exists unless some node looks for a key.
 *
 * <p>One search goes like this:
 *
 * <ol>
 *   <li>A program opens an {@code OpenLocator}, and its node asks all nodes for the key with a {@code LocationMessage}.
 *   <li>The holder answers. It also reports each change, for as long as some node repeats the question.
 *   <li>If no node answers in time, the lock service is asked who holds the key.
 *   <li>The locator shows the result as a {@code ReportedLocation}.
 * </ol>
 *
 * <p>Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.location;

import org.jspecify.annotations.NullMarked;
