package dev.highlander.internal.access;

import dev.highlander.spi.Access;

/** A directory from which a provider gets a visitor's access, so that the public API needs no method for that. */
public interface VisitorDirectory extends ConnectingDirectory {
    /** Returns an access that shares the connection of this directory. */
    Access visit();
}
