/**
 * Real servers on this machine for as long as this JVM lives: a Postgres of a chosen major, and whichever of PgBouncer,
 * Pgpool-II, MariaDB and MySQL are installed. {@link Namespaces} makes a network of several machines on this one.
 */
@NullMarked
package dev.highlander.embedded;

import org.jspecify.annotations.NullMarked;
