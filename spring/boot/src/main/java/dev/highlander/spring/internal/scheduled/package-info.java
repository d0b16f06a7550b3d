/**
 * Turns the {@code @Scheduled} methods of singletons into jobs, with the settings of their schedulers. Only
 * Highlander may use this package.
 *
 * <p>A method becomes a job like this:
 *
 * <ol>
 *   <li>{@code ScheduledProcessor} keeps Spring from scheduling it on every instance.
 *   <li>Each of its schedules becomes a {@code ScheduledJob}, which {@code SpringSchedules} translates.
 *       {@code ScheduledJobs} groups those that share a key.
 *   <li>At each tick, the holder of the key makes a {@code ScheduledCall}.
 * </ol>
 *
 * <p>Each run has a thread of its own with the {@code SchedulerSettings}, so it never waits for the run of another key.
 */
@NullMarked
package dev.highlander.spring.internal.scheduled;

import org.jspecify.annotations.NullMarked;
