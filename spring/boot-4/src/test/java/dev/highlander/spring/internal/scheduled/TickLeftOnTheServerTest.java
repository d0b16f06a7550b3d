package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.PostgresLedger;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** An instance that was cut off before its commit kept the row of a schedule locked, and its successor waited for ever. */
class TickLeftOnTheServerTest {
    private static final Lease LEASE = Lease.of(Lease.MIN);

    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();

    private Ticks ticks() {
        return ticks(() -> server.connect(database));
    }

    private static Ticks ticks(Callable<Connection> connections) {
        return new TickTable(connections, Namespace.DEFAULT, null, LEASE);
    }

    @Test
    void a_pool_without_auto_commit_leaves_no_row_locked() throws Exception {
        ticks().begunUntil("job", TicksTest.term(1));
        try (Connection real = server.connect(database)) {
            real.setAutoCommit(false);
            Connection cutOff = (Connection) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {Connection.class},
                    (self, method, arguments) -> List.of("commit", "close").contains(method.getName())
                            ? null
                            : method.invoke(real, arguments));

            ticks(() -> cutOff).begunUntil("job", TicksTest.term(2));

            assertThat(ticks().begunUntil("job", TicksTest.term(3))).isPresent();
            assertThat(real.getAutoCommit()).isFalse();
        }
    }

    @Test
    void the_server_gives_up_a_wait_for_a_locked_row() throws Exception {
        ticks().begunUntil("job", TicksTest.term(1));
        try (Connection somebody = server.connect(database);
                Statement statement = somebody.createStatement()) {
            statement.execute("begin; select from highlander_ticks for update");

            assertThatThrownBy(() -> ticks().begunUntil("job", TicksTest.term(2)))
                    .isInstanceOfSatisfying(
                            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("55P03"));
        }
    }

    @Test
    void the_table_beside_the_ledger_is_used_outside_the_search_path() throws Exception {
        try (Connection admin = server.connect(database);
                Statement statement = admin.createStatement()) {
            statement.execute("create schema ops;"
                    + String.join(";", PostgresLedger.tables(Namespace.DEFAULT, "ops", LEASE, List.of())));

            ticks().begunUntil("job", TicksTest.term(1));

            assertThat(statement.executeUpdate("delete from ops.highlander_ticks"))
                    .isOne();
        }
    }
}
