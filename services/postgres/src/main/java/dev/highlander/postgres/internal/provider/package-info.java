/** Makes Postgres available by URL. Only the service loader and the command line may use this package. */
@NullMarked
package dev.highlander.postgres.internal.provider;

import org.jspecify.annotations.NullMarked;
