/**
 * The records of jobs.
 */
@NullMarked
package dev.highlander.internal.job.record;

import org.jspecify.annotations.NullMarked;
