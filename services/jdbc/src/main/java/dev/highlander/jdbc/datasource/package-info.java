/**
 * {@link dev.highlander.jdbc.datasource.TermDataSource} ends the database connections of a singleton when its key is lost. It is for
 * all users, and works with any lock service and any JDBC driver.
 *
 * <p>When the term ends, each {@code TermConnection} refuses further calls, cancels its statement and aborts the
 * connection. Daemon threads that all connections share do this, because the child's own thread may be blocked in the
 * driver.
 */
@NullMarked
package dev.highlander.jdbc.datasource;

import org.jspecify.annotations.NullMarked;
