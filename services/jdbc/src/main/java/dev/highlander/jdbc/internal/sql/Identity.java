package dev.highlander.jdbc.internal.sql;

import dev.highlander.internal.database.EmptiedSchemas;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import org.jspecify.annotations.Nullable;

/**
 * The node that talks to the tables, and its settings.
 *
 * @param owner distinguishes this node from other nodes of the same process
 * @param notReplicated whether the user has promised that the server has no replicas and is not a replica
 * @param isPortable whether each connection counts as a new incarnation of the server (rule 15)
 * @param listens whether the node uses certificates of death
 * @param schema the schema of the tables, or null for the connection's default schema
 * @param emptied remembers the application's tables from one connection to the next
 */
public record Identity(
        Object owner,
        String name,
        Lease lease,
        Namespace namespace,
        boolean notReplicated,
        boolean isPortable,
        boolean listens,
        @Nullable String schema,
        EmptiedSchemas emptied) {}
