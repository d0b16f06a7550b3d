/**
 * Formats and prints the output of {@code status}, {@code history} and {@code explain}.
 *
 * <p>For example, {@code StatusText} turns a reading of a {@code StatusSource} into a table or JSON, and
 * {@code StatusWatch} repeats that. This package has no threads.
 */
@NullMarked
package dev.highlander.cli.report;

import org.jspecify.annotations.NullMarked;
