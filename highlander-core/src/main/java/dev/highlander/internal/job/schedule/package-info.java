/**
 * Decides when a job runs.
 */
@NullMarked
package dev.highlander.internal.job.schedule;

import org.jspecify.annotations.NullMarked;
