/**
 * Defines what is remembered about a job. {@code JobRecord} holds the next tick and the latest runs, and converts them
 * to and from text. Nodes of other versions read that text, so its format must not change.
 *
 * <p>A writer parses the stored text, adds an entry that {@code Entries} has made, and stores the result by
 * compare-and-set. For scheduled jobs, that writer is in the package above. For commands that a crontab starts, it is
 * {@code CommandRuns}, and {@code OncePer} decides whether an earlier success makes the run unnecessary.
 *
 * <p>This package has no threads. Methods that use the lock service block their caller.
 *
 * <p>Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.job.record;

import org.jspecify.annotations.NullMarked;
