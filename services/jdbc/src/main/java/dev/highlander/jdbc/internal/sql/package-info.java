/**
 * The SQL of the tables. {@code Tables} turns the protocol's requests into the statements of each {@code Dialect}. Only Highlander's own
 * modules may use the package. Comments cite the rules by their numbers in {@code proof/spec/table.md}.
 *
 * <p>This package has no threads. Its calls block the thread that uses the connection.
 *
 * <p>{@code Admission} first checks that the server can keep keys, and creates missing tables. A request then goes like
 * this:
 *
 * <ol>
 *   <li>{@code Tables} takes its SQL from {@code TableSql}.
 *   <li>{@code Statements} executes it. Each statement commits by itself, so a frozen node leaves no transaction open.
 *   <li>The rows become a {@code Reply}. After a failure, {@code Errors} classifies the driver's error, and
 *       {@code Problems} explains it to the user.
 * </ol>
 *
 * <p>Notes, announcements, and the records and output of jobs have tables of their own. {@code TableDirectory} lists
 * the holders of keys without joining as a node.
 */
@NullMarked
package dev.highlander.jdbc.internal.sql;

import org.jspecify.annotations.NullMarked;
