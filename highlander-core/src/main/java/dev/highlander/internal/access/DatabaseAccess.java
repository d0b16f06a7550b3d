package dev.highlander.internal.access;

import dev.highlander.spi.Access;
import dev.highlander.spi.LockService;

/** A visitor's access to a database. Each part keeps its own connection, and together they may exceed the limit of a role. */
public interface DatabaseAccess extends Access {
    /** Closes the kept connections. From now on, each use connects anew. */
    void stopKeeping();

    /** Returns an access for a single question. On a database, it has a connection only while it uses that connection. */
    static Access once(LockService service) {
        Access access = service.visit();
        if (access instanceof DatabaseAccess database) {
            database.stopKeeping();
        }
        return access;
    }

    @Override
    default void close() {
        stopKeeping();
    }
}
