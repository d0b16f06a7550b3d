/** The rules about settings that the front ends and the lock services share. This package uses no other part of Highlander. */
@NullMarked
package dev.highlander.internal.settings;

import org.jspecify.annotations.NullMarked;
