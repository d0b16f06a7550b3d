package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.internal.access.LeasedDirectory;
import dev.highlander.jdbc.internal.sql.KeyId;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.Access;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A request judges by the directory who may still run something, so neither a killed node nor a visitor may count. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class RosterTest {
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    private final List<Access> visits = new ArrayList<>();

    private Access visit(String database) {
        Access access = Visitor.of(database).open();
        visits.add(access);
        return access;
    }

    @AfterEach
    void endVisits() {
        visits.forEach(Access::close);
    }

    private void leaveTheRowsOfAKilledHolder() throws Exception {
        Administrator.execute(
                Nodes.settled(url),
                "insert into highlander_node (run_id, beat, freed, lease_ms, name) values ('run', 7, 0, 500, 'killed')",
                "insert into highlander_key (key_id, holder, token, name) values ('"
                        + KeyId.of(Key.of("paused"), Namespace.DEFAULT) + "', 'run', 5, 'paused')");
    }

    @Test
    void a_killed_holder_is_left_out_although_no_node_is_left() throws Exception {
        leaveTheRowsOfAKilledHolder();
        KeyDirectory directory = visit(url).keys();
        assertThat(directory.roster().connected()).contains(List.of("killed"));
        assertThat(((LeasedDirectory) directory).leases()).containsExactly(Duration.ofMillis(500));

        await().atMost(Duration.ofMinutes(2)).until(directory::glance, List::isEmpty);

        assertThat(directory.roster().connected()).contains(List.of());
        assertThat(directory.roster().keys()).containsExactly(Key.of("paused"));
    }

    @Test
    void a_killed_holder_is_deleted_by_a_node_that_claims_nothing() throws Exception {
        leaveTheRowsOfAKilledHolder();
        try (JdbcLocks idle = JdbcLocks.connect(url)) {
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions() // while the node connects again after a pause
                    .until(
                            () -> idle.holder(Key.of("paused"))
                                    .toCompletableFuture()
                                    .get(),
                            Optional::isEmpty);
        }
    }

    @Test
    void a_visitor_is_no_node() throws Exception {
        Access tables = visit(Nodes.settled(url));

        KeyDirectory.Roster roster =
                tables.withMessages((nodes, notes, timeout) -> tables.keys().roster());

        assertThat(roster.connected()).contains(List.of());
    }

    @Test
    void a_visitor_that_cannot_connect_names_the_cause_and_does_not_blame_the_nodes() throws Exception {
        Access tables = visit(Nodes.settled(url) + ";USER=nobody");

        assertThatThrownBy(() -> tables.withMessages((nodes, notes, timeout) -> "no node has answered"))
                .isInstanceOf(LocksUnavailableException.class)
                .hasMessageContaining("AUTHENTICATION");
    }
}
