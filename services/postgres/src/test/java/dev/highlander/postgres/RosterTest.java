package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Roster;
import dev.highlander.postgres.internal.schema.Channels;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.text.DatabaseEncoding;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class RosterTest {
    /** The name of a session has no room for this name in ASCII. */
    private static final String LONG = "сервер-приложения-1";

    private OwnDatabase database;
    private KeyDirectory directory;

    @BeforeEach
    void open() throws SQLException {
        database = new OwnDatabase();
        database.openLedger();
        directory = database.builder("visitor").keyDirectory();
    }

    @AfterEach
    void close() throws SQLException {
        if (database != null) { // null if the test was skipped
            database.close();
        }
    }

    private PostgresLocks connected(String node) throws Exception {
        PostgresLocks locks = database.nodes.open(database.builder(node));
        Nodes.awaitReady(locks);
        return locks;
    }

    @Test
    void names_idle_nodes_and_the_terms_of_nodes_that_have_gone_but_no_visitor() throws Exception {
        database.nodes.start(connected("gone"), Key.of("łódź"));
        database.nodes.awaitStart();
        database.nodes.close();
        connected("kraków");
        PostgresLocks twin = connected("kraków");

        Roster roster = PostgresMessages.visit(database.url(), database.nodes.namespace, _ -> directory.roster());

        assertThat(roster.connected()).contains(List.of("kraków", "kraków"));
        assertThat(roster.nodes()).containsExactly("gone");
        assertThat(roster.keys()).containsExactly(Key.of("łódź"));
        assertThat(twin.keyDirectory().orElseThrow().roster()).isEqualTo(roster);

        database.execute("revoke select on " + database.ledger + " from " + database.role);
        assertThat(directory.roster().keys()).isEmpty();
    }

    @Test
    void a_shortened_name_is_completed_from_the_ledger_or_else_not_given() throws Exception {
        PostgresLocks locks = connected(LONG);
        assertThat(directory.roster().connected()).isEmpty();

        database.nodes.start(locks, Key.of("relay"));
        database.nodes.awaitStart();
        assertThat(directory.roster().connected()).contains(List.of(LONG));

        try (Connection frozen = database.connect()) { // a client whose name the server cuts off
            Query.one(
                    frozen, "select set_config('application_name', ?, false)", new DatabaseEncoding(false).write(LONG));
            Query.one(frozen, "select pg_advisory_lock_shared(?, -8000)", Channels.nodes(database.nodes.namespace));

            assertThat(directory.roster().connected()).contains(List.of(LONG, LONG));
        }
    }
}
