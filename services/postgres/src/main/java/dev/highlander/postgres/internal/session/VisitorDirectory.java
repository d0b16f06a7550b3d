package dev.highlander.postgres.internal.session;

import dev.highlander.internal.access.ConnectingDirectory;
import dev.highlander.spi.Access;

/** A directory on Postgres. The provider gets a visitor's access from it, so that the public API needs no method for that. */
public interface VisitorDirectory extends ConnectingDirectory {
    /** Returns an access that shares the connection of this directory. */
    Access visit();
}
