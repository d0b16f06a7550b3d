/**
 * Jobs: work that runs on a schedule, on one node at a time. Each tick is recorded before it begins, so it begins at most once.
 *
 * <pre>{@code
 * highlander.schedule(JobSpec.of("report", Schedule.cron("30 2 * * *"), run -> report(run.tick()))
 *         .timeLimit(Duration.ofHours(1))
 *         .retries(2));
 * }</pre>
 *
 * <p>A {@link JobSpec} has a {@link Schedule}, a {@link JobTask} and their settings. Give it to
 * {@link dev.highlander.Highlander#schedule(JobSpec)}. The task gets a {@link Run} for each try. {@link JobStatus} and {@link RunRecord}
 * tell what has happened. A {@link JobList} gives a key one job for each row of a table.
 */
@NullMarked
package dev.highlander.job;

import org.jspecify.annotations.NullMarked;
