/** Jobs: singletons with a schedule. Start at {@link dev.highlander.Highlander#schedule(String, Schedule, JobTask)}. */
@NullMarked
package dev.highlander.job;

import org.jspecify.annotations.NullMarked;
