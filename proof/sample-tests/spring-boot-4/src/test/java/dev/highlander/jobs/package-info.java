/** An application with scheduled jobs, apart from the sample, which would find them. */
@NullMarked
package dev.highlander.jobs;

import org.jspecify.annotations.NullMarked;
