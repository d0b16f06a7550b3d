package dev.highlander.jdbc.internal.session;

import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import org.jspecify.annotations.Nullable;

/**
 * The node that talks to the tables, and its settings.
 *
 * @param owner stands for the node among those of its process
 * @param notReplicated whether somebody has promised that
 * @param schema the schema of the tables, or null where the connection decides
 */
public record Identity(
        Object owner,
        String name,
        Lease lease,
        Namespace namespace,
        boolean notReplicated,
        @Nullable String schema) {}
