package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Key;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Postgres up to 14.20 and 17.7 forgets old transactions whose notifications nobody has read. Then nobody can begin to listen
 * until somebody has cleared the queue.
 */
@Tag("thorough")
final class UnreadNotificationTest {
    /** The server forgets them a million at a time. */
    private static final String MANY_TRANSACTIONS =
            "do $$ begin for i in 1..1100000 loop" + " perform pg_current_xact_id(); commit; end loop; end $$";

    @Test
    void a_node_listens_where_others_can_not() throws Exception {
        try (PostgresServer server = PostgresServer.builder()
                        .major(14)
                        .setting("synchronous_commit", "off")
                        .start();
                Nodes nodes = new Nodes(server)) {
            execute(server, "postgres", "notify somebody");
            execute(server, "postgres", MANY_TRANSACTIONS);
            execute(server, "postgres", "alter database template0 allow_connections on");
            for (String database : new String[] {"template0", "template1", "postgres"}) {
                execute(server, database, "vacuum freeze");
            }
            assertThatThrownBy(() -> execute(server, "postgres", "listen somebody"))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("58P01"));

            nodes.start(nodes.openShort("a"), Key.of("relay"));

            assertThat(nodes.awaitStart().term().isHeld()).isTrue();
        }
    }

    private static void execute(PostgresServer server, String database, String sql) throws SQLException {
        try (Connection connection = server.connect(database);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
