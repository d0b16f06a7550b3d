/** The servers of each lock service, and the faults that a drill can cause in them. */
@NullMarked
package dev.highlander.drills.site;

import org.jspecify.annotations.NullMarked;
