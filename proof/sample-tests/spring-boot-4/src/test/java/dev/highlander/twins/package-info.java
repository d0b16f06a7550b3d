/** An application with each method twice, apart from the sample, which would find them. */
@NullMarked
package dev.highlander.twins;

import org.jspecify.annotations.NullMarked;
