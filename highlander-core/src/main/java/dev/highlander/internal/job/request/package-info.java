/**
 * Asks for the history of jobs, or for a run.
 */
@NullMarked
package dev.highlander.internal.job.request;

import org.jspecify.annotations.NullMarked;
