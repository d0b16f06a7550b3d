/**
 * The {@code highlander} command, which runs a command on one node at a time. {@link dev.highlander.cli.RunCommand} is a good
 * start. Each package uses only the packages before it in this list: {@code shell}, {@code input}, {@code log}, {@code report},
 * {@code place}, {@code run}, {@code page}, {@code guard}, {@code jobfile}, {@code agent}, and this one.
 */
@NullMarked
package dev.highlander.cli;

import org.jspecify.annotations.NullMarked;
