/**
 * Reads the user's input from the command line, variables and files, and builds the error messages for invalid input.
 *
 * <p>Options are declared and checked elsewhere, in the class that uses them: a command, such as {@code RunCommand}, or a
 * class {@code ...Options} in the packages {@code run}, {@code place} and {@code guard}.
 */
@NullMarked
package dev.highlander.cli.input;

import org.jspecify.annotations.NullMarked;
