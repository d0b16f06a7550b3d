/**
 * Keys in ordinary tables of a SQL database, through plain JDBC.
 *
 * <p>Each node has one row and one heartbeat, whatever the number of its keys. Start reading with {@link
 * dev.highlander.jdbc.TableProtocol}, which decides everything, and {@link dev.highlander.jdbc.TableRules}, which has the
 * rules that safety rests on. {@code proof/spec/table.md} is the specification.
 */
@NullMarked
package dev.highlander.jdbc;

import org.jspecify.annotations.NullMarked;
