/** An application whose first handover is measured. */
@NullMarked
package dev.highlander.handover;

import org.jspecify.annotations.NullMarked;
