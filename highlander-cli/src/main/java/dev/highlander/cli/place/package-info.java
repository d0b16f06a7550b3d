/** Turns {@code --locks} and its short forms into a lock service, by way of its provider. */
@NullMarked
package dev.highlander.cli.place;

import org.jspecify.annotations.NullMarked;
