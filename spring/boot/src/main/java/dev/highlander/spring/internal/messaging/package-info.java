/**
 * Runs message listeners and flows of Spring Integration as singletons. Only Highlander may use this package.
 *
 * <p>{@code Receivers} finds them in the application, and passes them to the packages {@code listeners} and {@code pollers}. These two know
 * nothing of each other, and share only the package {@code receiver}.
 *
 * <p>{@code LibraryName} lists what they use of a library's insides. Adopt no further source or container that has no public hook.
 *
 * <p>All these libraries are optional, so a class that imports one must be used only after a check by name.
 */
@NullMarked
package dev.highlander.spring.internal.messaging;

import org.jspecify.annotations.NullMarked;
