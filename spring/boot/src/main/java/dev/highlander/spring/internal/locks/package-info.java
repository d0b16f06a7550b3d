/**
 * Opens the locks that the application's properties and data sources ask for. Only Highlander may use this package.
 *
 * <p>{@code LocksFactory} is the entry, and runs on the thread that creates the bean of the locks.
 * {@code LockProperties} translates the properties into settings. If they have no URL, {@code LockChoice} chooses a
 * database of the application. {@code LockProblems} explains a configuration that can't work.
 *
 * <p>The same configuration must choose the same lock service in every version, because otherwise two copies run during
 * an upgrade.
 */
@NullMarked
package dev.highlander.spring.internal.locks;

import org.jspecify.annotations.NullMarked;
