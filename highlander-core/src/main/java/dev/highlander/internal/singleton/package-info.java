/**
 * Runs one singleton: the machine that decides, its runner, the term, the reservation and the halt.
 *
 * <p>Safety rests on {@code SingletonMachine} and {@code SingletonRunner}, so read these two first. No other class here knows the runner.
 * It publishes its state in a {@code SingletonView}, and calls the packages above through {@code Reports} and {@code Hints}.
 *
 * <p>Comments that cite a rule, such as 4 or G7, refer to {@code proof/spec/reservation.md}.
 *
 * <p>One term goes like this:
 *
 * <ol>
 *   <li>The runner claims the key. The lock service grants a hold, and says when the child may start.
 *   <li>The machine orders the start. {@code ChildUnderTerm} runs the child, which sees its hold as a {@code HeldTerm}.
 *   <li>After each event, the runner sets a timer for the next deadline. So the child is stopped before its lease ends,
 *       even if the lock service is silent.
 *   <li>The runner releases the hold after the child has ended. If the child has ended by itself, {@code RestartPolicy}
 *       decides whether it restarts here instead.
 *   <li>If a child ignores its kill while its key is lost, {@code JvmHalt} ends the JVM, unless the user has chosen
 *       only a report.
 * </ol>
 *
 * <p>Only Highlander's own modules may use this package. It can change in any version.
 */
@NullMarked
package dev.highlander.internal.singleton;

import org.jspecify.annotations.NullMarked;
