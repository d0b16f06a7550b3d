package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Lease;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The schema as text, and what a node says about a database that it can't use. */
@Tag("slow")
final class JdbcSchemaTest {
    @Test
    void every_database_has_a_schema_of_whole_statements() {
        assertThat(JdbcSchema.databases()).contains("mysql", "mariadb", "oracle", "sqlserver", "postgresql", "h2");
        for (String database : JdbcSchema.databases()) {
            assertThat(JdbcSchema.sql(database).strip().split(";", -1))
                    .as(database)
                    .hasSize(10);
        }
        assertThat(JdbcSchema.sql("mysql", Lease.of(Duration.ofMinutes(1)))).contains("engine=InnoDB", "60000");
        assertThat(JdbcSchema.sql("SQL Server")).isEqualTo(JdbcSchema.sql("sqlserver"));
        assertThatThrownBy(() -> JdbcSchema.sql("mongodb"))
                .hasMessageContaining("mongodb")
                .hasMessageContaining("mysql");
    }

    @Test
    void a_lease_that_is_longer_than_the_tables_allow_is_refused() throws Exception {
        String url = "jdbc:h2:mem:schema;DB_CLOSE_DELAY=-1";
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String each : JdbcSchema.sql("h2").split(";", -1)) {
                if (!each.isBlank()) {
                    statement.execute(each);
                }
            }
        }
        assertThat(refusal(url, Lease.of(Duration.ofSeconds(20)))).isEqualTo("LEASE_TOO_LONG");
    }

    @Test
    void a_database_where_keys_would_not_be_safe_is_refused() throws Exception {
        assertThat(refusal("jdbc:h2:mem:", Lease.DEFAULT)).isEqualTo("PRIVATE_DATABASE");
        assertThat(refusal("jdbc:hsqldb:file:target/on-disk", Lease.DEFAULT)).isEqualTo("HSQLDB_ON_DISK");
    }

    private static String refusal(String url, Lease lease) throws Exception {
        try (JdbcLocks locks = JdbcLocks.builder().url(url).lease(lease).connect()) {
            CompletableFuture<Condition> refused = new CompletableFuture<>();
            locks.listen(condition -> {
                if (condition.phase() == Phase.REFUSED) {
                    refused.complete(condition);
                }
            });
            if (locks.condition().phase() == Phase.REFUSED) {
                refused.complete(locks.condition());
            }
            return refused.get(2, TimeUnit.MINUTES).problem().orElseThrow().code();
        }
    }
}
