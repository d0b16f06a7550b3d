/**
 * What several modules need to know about SQL servers, such as the queries that both lock services send to Postgres, and the questions
 * about a session of the application. Only Highlander's own modules may use this package.
 *
 * <p>This package has no threads, and needs neither a driver nor {@code java.sql}.
 */
@NullMarked
package dev.highlander.internal.database;

import org.jspecify.annotations.NullMarked;
