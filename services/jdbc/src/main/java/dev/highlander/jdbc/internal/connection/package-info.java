/**
 * Opens connections to a URL, or beside the pool of a data source. Only Highlander's own modules may use the package.
 *
 * <p>{@code LogIns} calls a {@code UrlConnector} or a {@code DataSourceConnector} on a separate thread, because a
 * driver may block. {@code PoolSettings} reads the URL and the log-in from the getters of a pool.
 */
@NullMarked
package dev.highlander.jdbc.internal.connection;

import org.jspecify.annotations.NullMarked;
