/** This version with the oldest libraries that the guide allows. */
@NullMarked
package dev.highlander.oldest;

import org.jspecify.annotations.NullMarked;
