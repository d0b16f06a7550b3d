/** Log lines with a type and fields, and a logger that works while the JVM shuts down. */
@NullMarked
package dev.highlander.internal.log;

import org.jspecify.annotations.NullMarked;
