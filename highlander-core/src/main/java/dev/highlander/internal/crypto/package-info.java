/**
 * The hashes and the TLS set-up that several modules need. These are plain functions, without threads or state. Only Highlander's
 * own modules may use this package, and it can change in any version.
 */
@NullMarked
package dev.highlander.internal.crypto;

import org.jspecify.annotations.NullMarked;
