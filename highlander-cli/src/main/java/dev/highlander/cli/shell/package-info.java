/** Reads a line for the shell without running it: its words, the programs that it calls, and which of these are only clients. */
@NullMarked
package dev.highlander.cli.shell;

import org.jspecify.annotations.NullMarked;
