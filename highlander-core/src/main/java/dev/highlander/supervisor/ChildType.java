package dev.highlander.supervisor;

/** The role of a child: it does work, or supervises children of its own. */
public enum ChildType {
    /** The child does work. */
    WORKER,
    /** The child supervises children of its own: it is a tree, or the wrapper around a singleton. */
    SUPERVISOR
}
