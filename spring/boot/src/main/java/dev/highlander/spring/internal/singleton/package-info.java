/**
 * Finds the beans that are singletons, checks their code, and starts and stops them. Only Highlander may use this
 * package.
 *
 * <p>A bean becomes a singleton like this:
 *
 * <ol>
 *   <li>When Spring creates it, {@code UnguardedCallCheck} refuses it if its work could also run without the key.
 *   <li>{@code SingletonBeans} finds it, and {@code ChildFactory} turns the bean or its method into a child spec.
 *       {@code DirectCalls} checks that no bean calls a loop or a job.
 *   <li>{@code SingletonsLifecycle} opens its singleton after the other beans have started, so that it can use them.
 *   <li>When the context stops, the singletons stop first. {@code RunsLifecycle} waits for runs after the web server has stopped.
 * </ol>
 *
 * <p>The first three steps run while Spring starts the context. The bean's own work runs on the threads of its child,
 * and only while this instance holds the key. Singletons are closed on separate threads. {@code SingletonProblems}
 * explains mistakes in a definition.
 */
@NullMarked
package dev.highlander.spring.internal.singleton;

import org.jspecify.annotations.NullMarked;
