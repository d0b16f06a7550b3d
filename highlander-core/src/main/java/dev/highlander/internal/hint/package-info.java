/**
 * Location, moves, drains and placement. Nodes exchange them as texts, which are hints: no lock depends on them.
 *
 * <p>This package sees a singleton only as a {@link dev.highlander.internal.hint.LocalSingleton}. Only Highlander's own modules may
 * use it, and it can change in any version.
 */
@NullMarked
package dev.highlander.internal.hint;

import org.jspecify.annotations.NullMarked;
