/**
 * Aborts a singleton's database connections when its key is lost, and warns of pools where that fails. Only Highlander
 * may use this package.
 */
@NullMarked
package dev.highlander.spring.internal.connections;

import org.jspecify.annotations.NullMarked;
