/**
 * The SQL of the tables. {@code Tables} turns the protocol's requests into the statements of each {@code Dialect}. Only Highlander's own
 * modules may use the package.
 */
@NullMarked
package dev.highlander.jdbc.internal.sql;

import org.jspecify.annotations.NullMarked;
