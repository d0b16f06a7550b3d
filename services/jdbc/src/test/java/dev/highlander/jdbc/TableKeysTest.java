package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.jdbc.internal.connection.UrlConnector;
import dev.highlander.jdbc.internal.sql.KeyId;
import dev.highlander.jdbc.internal.sql.TableDirectory;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TableKeysTest {
    private static final Namespace ORDERS = new Namespace("orders");

    @Test
    @Tag("thorough")
    void shows_what_is_held_in_a_namespace_and_forgets_a_holder_that_stays_silent() throws Exception {
        String url = "jdbc:h2:mem:directory;DB_CLOSE_DELAY=-1";
        TableDirectory tables = new TableDirectory(new UrlConnector(url, new Properties()), null, false);
        KeyDirectory directory = tables.of(Namespace.DEFAULT);
        try (JdbcLocks locks = JdbcLocks.builder()
                .url(url)
                .namespace(ORDERS)
                .node(Node.named("nöde-a"))
                .connect()) {
            CompletableFuture<Hold> granted = new CompletableFuture<>();
            Claim claim = locks.claim(Key.of("Zähler"), new Claimant() {
                @Override
                public void granted(Hold hold) {
                    granted.complete(hold);
                }

                @Override
                public void startable(Hold hold) {}

                @Override
                public void lost(Hold hold, Loss why) {}
            });
            Hold hold = granted.get(1, TimeUnit.MINUTES);

            assertThat(tables.of(ORDERS).read()).singleElement().satisfies(held -> {
                assertThat(held.key()).isEqualTo(Key.of("Zähler"));
                assertThat(held.holder().orElseThrow().node()).isEqualTo("nöde-a");
                assertThat(held.state()).isNotEqualTo(KeyDirectory.State.SILENT);
            });
            assertThat(directory.read()).isEmpty();

            claim.withdraw(); // or the key is granted again
            hold.release();
        }

        // Nobody is left to notice that it is dead.
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute("insert into highlander_node (run_id, beat, freed, lease_ms, name)"
                    + " values ('crashed', 7, 0, 10000, 'node-b')");
            statement.execute("insert into highlander_key (key_id, holder, token, name) values ('"
                    + KeyId.of(Key.of("other"), Namespace.DEFAULT) + "', 'crashed', 5, 'other')");
            assertThat(directory.glance())
                    .extracting(KeyDirectory.Entry::state)
                    .containsExactly(KeyDirectory.State.SILENT);

            statement.execute("update highlander_node set lease_ms = 500"); // so it has been silent for too long
        }
        assertThat(directory.glance()).isEmpty();
        assertThat(Visitor.of(url).read()).isEmpty();
    }

    @Test
    void tells_that_there_are_no_tables() {
        assertThatThrownBy(() -> Visitor.of("jdbc:h2:mem:empty;USER=sa").read())
                .isInstanceOf(LocksUnavailableException.class)
                .hasMessageContaining("jdbc:h2:mem:empty")
                .hasMessageContaining("first node");
    }
}
