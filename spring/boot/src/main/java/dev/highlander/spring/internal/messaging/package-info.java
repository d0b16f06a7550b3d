/**
 * Runs message listeners and flows of Spring Integration as singletons. Only Highlander may use this package.
 *
 * <p>These libraries start by themselves, and their stops can return while a handler still works. So a {@code Receiver} takes over the
 * start, and sees for itself when the work has ended. {@code Receivers} finds the one for a bean or a method.
 * {@code GatedContainer} keeps a silent broker from holding up a stop, and {@code ListenerRetries} ends retries after a lost key.
 *
 * <p>{@code LibraryName} lists what they use of a library's insides. Adopt no further source or container that has no public hook.
 *
 * <p>All these libraries are optional, so a class that imports one must be used only after a check by name.
 */
@NullMarked
package dev.highlander.spring.internal.messaging;

import org.jspecify.annotations.NullMarked;
