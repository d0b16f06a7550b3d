/** The forms in which names and texts travel to Postgres. Only this module may use this package. */
@NullMarked
package dev.highlander.postgres.internal.text;

import org.jspecify.annotations.NullMarked;
