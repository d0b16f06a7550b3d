/** Log lines with a type and fields. */
@NullMarked
package dev.highlander.internal.log;

import org.jspecify.annotations.NullMarked;
