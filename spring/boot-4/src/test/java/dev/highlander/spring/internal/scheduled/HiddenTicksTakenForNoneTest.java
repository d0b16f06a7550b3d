package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.PostgresLedger;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A role that could not see the recorded ticks began a table of its own, or skipped its ticks without a word. */
class HiddenTicksTakenForNoneTest {
    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private final String role = "role_" + database;

    @BeforeEach
    void createTables() throws SQLException {
        execute("create role " + role + "; create schema authorization " + role + "; create schema locks");
        execute(String.join(";", PostgresLedger.tables(Namespace.DEFAULT, "locks", Lease.DEFAULT, List.of(role))));
    }

    private void execute(String sql) throws SQLException {
        try (Connection admin = server.connect(database);
                Statement statement = admin.createStatement()) {
            statement.execute(sql);
        }
    }

    private Ticks ticks() {
        return new TickTable(
                () -> {
                    Connection connection = server.connect(database);
                    try (Statement statement = connection.createStatement()) {
                        statement.execute("set role " + role);
                    }
                    return connection;
                },
                Namespace.DEFAULT,
                null,
                Lease.DEFAULT);
    }

    @Test
    void a_table_with_ticks_is_not_replaced_by_an_empty_one() throws Exception {
        assertThat(ticks().begunUntil("job", TicksTest.term(1))).isPresent();
        execute("revoke all on locks.highlander_ticks from " + role);

        assertThatThrownBy(() -> ticks().begunUntil("job", TicksTest.term(2))).hasMessageContaining("--grant-to");
    }

    @Test
    void a_row_that_a_policy_hides_does_not_count_as_a_tick_that_has_begun() throws Exception {
        Ticks ticks = ticks();
        assertThat(ticks.begunUntil("job", TicksTest.term(1))).isPresent();
        execute("alter table locks.highlander_ticks enable row level security");

        assertThatThrownBy(() ->
                        ticks.begin("job", TicksTest.term(1), Instant.now().plusSeconds(60)))
                .hasMessageContaining("row-level security");
    }
}
