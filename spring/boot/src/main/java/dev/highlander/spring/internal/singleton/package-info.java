/**
 * Finds the beans that are singletons, checks their code, and starts and stops them. Only Highlander may use this
 * package.
 */
@NullMarked
package dev.highlander.spring.internal.singleton;

import org.jspecify.annotations.NullMarked;
