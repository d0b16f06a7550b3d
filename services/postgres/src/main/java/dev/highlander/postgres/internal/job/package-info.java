/** The records and the output of jobs: their tables, and the second connection that carries them. */
@NullMarked
package dev.highlander.postgres.internal.job;

import org.jspecify.annotations.NullMarked;
