/**
 * Runs the protocol against a database: {@code JdbcSession} carries out its actions over a {@code TableLink}. Only Highlander's own
 * modules may use the package.
 */
@NullMarked
package dev.highlander.jdbc.internal.session;

import org.jspecify.annotations.NullMarked;
