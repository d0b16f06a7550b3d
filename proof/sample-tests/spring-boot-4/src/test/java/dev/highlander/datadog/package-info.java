/** An application under Datadog's Java agent. */
@NullMarked
package dev.highlander.datadog;

import org.jspecify.annotations.NullMarked;
