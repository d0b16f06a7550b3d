package dev.highlander.internal.access;

import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Subscription;

/** A directory that does not read on the connection of its node, and so connects for each reading. */
public interface ConnectingDirectory extends KeyDirectory {
    /** Keeps a connection between readings, until the result is closed. A connection from the application's pool is never kept. */
    Subscription keepConnection();
}
