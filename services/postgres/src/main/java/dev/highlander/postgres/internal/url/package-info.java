/**
 * Reads URLs, libpq's settings and data sources, and turns them into settings of the driver and the server. Only this
 * module may use this package.
 */
@NullMarked
package dev.highlander.postgres.internal.url;

import org.jspecify.annotations.NullMarked;
