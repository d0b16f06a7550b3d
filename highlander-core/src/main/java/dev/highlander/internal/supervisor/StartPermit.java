package dev.highlander.internal.supervisor;

import dev.highlander.supervisor.ChildSpec;

/**
 * Is asked at the last moment before each start of a child, and of each child in its tree. The process may have been frozen since
 * the start was decided, so that its key now belongs to another node.
 */
@FunctionalInterface
public interface StartPermit {
    StartPermit ALWAYS = _ -> {};

    /** Throws if nothing may start. The start then counts as failed. */
    void ensureMayStart(ChildSpec child);
}
