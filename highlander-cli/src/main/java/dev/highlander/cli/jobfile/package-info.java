/** Reads and checks the job file of the agent, and writes one from a crontab. */
@NullMarked
package dev.highlander.cli.jobfile;

import org.jspecify.annotations.NullMarked;
