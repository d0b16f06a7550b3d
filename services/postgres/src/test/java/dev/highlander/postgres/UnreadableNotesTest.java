package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Key;
import dev.highlander.lock.Notes;
import dev.highlander.postgres.Nodes.Running;
import java.sql.SQLException;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Somebody else's table has the name of the one for notes. No key depends on that table. */
final class UnreadableNotesTest {
    @Test
    @Tag("thorough")
    void a_node_runs_its_keys_without_notes() throws Exception {
        try (Nodes nodes = new Nodes()) {
            String schema = "notes_" + UUID.randomUUID().toString().replace("-", "");
            nodes.execute("create schema " + schema);
            nodes.execute("create table " + schema + ".highlander_notes (other int)");
            PostgresLocks locks =
                    nodes.open(nodes.builder("a").lease(Nodes.STEADY_LEASE).ledger(schema));
            Notes notes = locks.notes().orElseThrow();
            notes.listen(all -> {});

            nodes.start(locks, Key.of("relay"));
            Running relay = nodes.awaitStart();

            assertThatThrownBy(() -> notes.keep(UUID.randomUUID().toString(), "text")
                            .toCompletableFuture()
                            .get(Nodes.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .hasCauseInstanceOf(SQLException.class);
            Nodes.awaitReady(locks);
            assertThat(relay.isRunning()).isTrue();
        }
    }
}
