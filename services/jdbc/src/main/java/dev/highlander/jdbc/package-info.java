/**
 * Keys in ordinary tables of a SQL database, through plain JDBC. {@link dev.highlander.jdbc.JdbcLocks} is the entry for users.
 *
 * <p>Each node has one row and one heartbeat, whatever the number of its keys. To learn how it works, start reading at
 * {@code internal.protocol.TableProtocol}.
 */
@NullMarked
package dev.highlander.jdbc;

import org.jspecify.annotations.NullMarked;
