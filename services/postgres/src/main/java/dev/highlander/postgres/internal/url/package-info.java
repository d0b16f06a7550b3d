/**
 * Reads URLs, libpq's settings and data sources, and turns them into settings of the driver and the server. Only this
 * module may use this package.
 *
 * <p>It has no threads. {@code DatabaseUrlParser} tells the forms of a connection string apart, and gives a JDBC URL to
 * {@code JdbcUrlParser}. A string for libpq is read like this:
 *
 * <ol>
 *   <li>{@code LibpqParser} splits it into parameters.
 *   <li>{@code LibpqSettings} adds those of the service file and the environment.
 *   <li>{@code LibpqToDriver} translates them, and refuses what the driver can't do.
 * </ol>
 *
 * <p>The result is a {@code ParsedUrl}. {@code DriverSettings} compares the user's settings with the needs of the
 * protocol.
 */
@NullMarked
package dev.highlander.postgres.internal.url;

import org.jspecify.annotations.NullMarked;
