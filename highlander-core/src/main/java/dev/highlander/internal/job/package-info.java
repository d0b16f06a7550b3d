/** Runs jobs, and keeps their records. Only Highlander's own modules may use this package. */
@NullMarked
package dev.highlander.internal.job;

import org.jspecify.annotations.NullMarked;
