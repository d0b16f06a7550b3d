/**
 * Opens connections to a URL, or beside the pool of a data source. Only Highlander's own modules may use the package.
 */
@NullMarked
package dev.highlander.jdbc.internal.connection;

import org.jspecify.annotations.NullMarked;
