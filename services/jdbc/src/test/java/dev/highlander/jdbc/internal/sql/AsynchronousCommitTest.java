package dev.highlander.jdbc.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.internal.protocol.Reply;
import dev.highlander.jdbc.internal.protocol.Request;
import dev.highlander.jdbc.internal.protocol.Request.Tokens;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Postgres has {@code synchronous_commit = off}, and a backend crashes. The last commits are lost then, although the start of
 * the server stays the same. Trust must not rest on such a commit.
 */
final class AsynchronousCommitTest {
    /** Notes the setting with which a change is committed. */
    private static final String NOTE = """
            create table committed (what text, synchronously text);
            create function note() returns trigger language plpgsql as $$ begin
              insert into committed values (tg_table_name, current_setting('synchronous_commit'));
              return null;
            end $$;
            create constraint trigger node after update on highlander_node
              deferrable initially deferred for each row execute function note();
            create constraint trigger key after update on highlander_key
              deferrable initially deferred for each row execute function note();
            """;

    @Test
    void never_confirms_a_heartbeat_or_a_take() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        try (Connection connection = DriverManager.getConnection(server.url(server.newDatabase()));
                Statement plain = connection.createStatement()) {
            plain.execute("set synchronous_commit = off");
            Tables tables = TablesTest.open(connection);
            String incarnation =
                    ((Reply.Looked) tables.execute(new Request.Look())).server().incarnation();
            plain.execute(NOTE);
            tables.execute(new Request.Enter("run"));
            tables.execute(new Request.Find(Map.of("key", "key")));

            assertThat(tables.execute(new Request.Beat("run", incarnation, 0, 0)))
                    .isEqualTo(new Reply.Rows(1));
            assertThat(tables.execute(new Request.Take("run", incarnation, 0, Map.of("key", new Tokens(0, 1)))))
                    .isEqualTo(new Reply.Keys(Map.of("key", 1L)));

            List<String> committed = new ArrayList<>();
            try (ResultSet row = plain.executeQuery("select what || ' ' || synchronously from committed")) {
                while (row.next()) {
                    committed.add(row.getString(1));
                }
            }
            assertThat(committed).containsExactly("highlander_node on", "highlander_key on");
        }
    }
}
