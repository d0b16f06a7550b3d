/** Runs all jobs of a job file in one process. {@code Agent} follows the file, and {@code AgentJob} is one of its entries. */
@NullMarked
package dev.highlander.cli.agent;

import org.jspecify.annotations.NullMarked;
