/**
 * Runs the protocol against a database. {@code JdbcSession} carries out its actions, and {@code Tables} turns its requests into the SQL
 * of each {@code Dialect}. Only Highlander's own modules may use the package.
 */
@NullMarked
package dev.highlander.jdbc.internal.session;

import org.jspecify.annotations.NullMarked;
