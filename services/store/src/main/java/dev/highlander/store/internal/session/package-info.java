/** Runs the record protocol on a store, and offers notes, records of jobs and a directory of keys. */
@NullMarked
package dev.highlander.store.internal.session;

import org.jspecify.annotations.NullMarked;
