package dev.highlander.postgres;

import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.schema.LedgerTable;
import dev.highlander.postgres.internal.session.Query;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** A new database and a new role, for a test that changes what all namespaces of a database share. */
final class OwnDatabase implements AutoCloseable {
    final Nodes nodes = new Nodes();
    final String name = nodes.server.newDatabase();
    final String role = "role_" + name;
    final String ledger = LedgerTable.nameOf(nodes.namespace);
    private final Connection admin;

    OwnDatabase() throws SQLException {
        admin = connect();
        execute("create role " + role + " login password 'x'");
    }

    /** As an administrator. */
    Connection connect() throws SQLException {
        return nodes.server.connect(name);
    }

    /** For the role. */
    DatabaseUrl url() {
        return DatabaseUrl.parse("postgres://" + role + ":x@127.0.0.1:" + nodes.server.port() + "/" + name);
    }

    /** A node of the role that keeps the ledger. */
    PostgresLocks.Builder builder(String node) {
        return nodes.builder(node).url(url()).ledger();
    }

    /** Creates all tables for the role, in a namespace whose new keys start at once. */
    void openLedger() throws SQLException {
        execute(sqlOfOpenLedger(nodes.namespace, List.of(role)));
    }

    static String sqlOfOpenLedger(Namespace namespace, List<String> roles) {
        return String.join(";", PostgresLedger.tables(namespace, "public", Nodes.LEASE, roles))
                + "; update " + LedgerTable.nameOf(namespace)
                + " set system_id = (select system_identifier from pg_control_system()), timeline = 1, started = now()";
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = admin.createStatement()) {
            statement.execute(sql);
        }
    }

    List<String> ask(String sql) throws SQLException {
        return Query.texts(admin, sql);
    }

    @Override
    public void close() throws SQLException {
        nodes.close();
        admin.close();
    }
}
