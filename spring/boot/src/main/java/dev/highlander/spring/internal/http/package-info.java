/**
 * Routes HTTP requests to the instance that runs a singleton. Only Highlander may use this package.
 */
@NullMarked
package dev.highlander.spring.internal.http;

import org.jspecify.annotations.NullMarked;
