package dev.highlander.jdbc.internal.sql;

/**
 * The place of a node's tables. A second connection names that place in each statement, because a pool may hand out a
 * connection on which the application has selected another schema.
 *
 * @param prefix the quoted schema and a dot; empty if the server does not tell
 * @param incarnation the incarnation of the server, as the node has last read it
 * @param storeIdentity tells this server and database from those of other deployments; empty if the server does not tell
 */
public record TableLocation(Dialect dialect, String prefix, String incarnation, String storeIdentity) {
    public TableLocation(Dialect dialect, String prefix, String incarnation) {
        this(dialect, prefix, incarnation, "");
    }
}
