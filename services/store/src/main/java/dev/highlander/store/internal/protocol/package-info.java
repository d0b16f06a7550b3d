/** The record protocol: decides who holds a key. It has no threads, no I/O and no clock. */
@NullMarked
package dev.highlander.store.internal.protocol;

import org.jspecify.annotations.NullMarked;
