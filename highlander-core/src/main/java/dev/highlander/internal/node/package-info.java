/**
 * Opens and closes the singletons of one node. {@code SingletonOpener} turns a spec into an {@code OpenSingleton}, which joins a runner with
 * its reports and its hints. {@code OpenSingletons} has the shutdown hook.
 *
 * <p>The singletons of a node share the three threads of {@code NodeRuntime}. The decisions thread runs the machines and watches deadlines,
 * so it must never block. A second thread starts and stops children, and a third logs and calls listeners.
 *
 * <p>Only Highlander's own modules may use this package. It can change in any version.
 */
@NullMarked
package dev.highlander.internal.node;

import org.jspecify.annotations.NullMarked;
