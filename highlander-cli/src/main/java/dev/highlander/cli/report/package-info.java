/** Formats and prints the output of {@code status}, {@code history} and {@code explain}. */
@NullMarked
package dev.highlander.cli.report;

import org.jspecify.annotations.NullMarked;
