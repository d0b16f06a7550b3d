package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.lock.Key;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.postgresql.ds.PGSimpleDataSource;

/** A data source is where settings are read from; its connections are left alone. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class DataSourcesTest {
    private static final Key KEY = Key.of("relay");

    private final Nodes nodes = new Nodes();

    @AfterEach
    void closeAll() {
        nodes.close();
    }

    private PostgresLocks.Builder builder(DataSource source) {
        return PostgresLocks.builder()
                .dataSource(source)
                .namespace(nodes.namespace)
                .lease(Nodes.LEASE);
    }

    private PGSimpleDataSource simple() {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(nodes.server.url());
        return source;
    }

    private <P extends HikariDataSource> P filled(P pool) {
        pool.setMaximumPoolSize(1);
        pool.setMinimumIdle(0);
        return pool;
    }

    @Test
    void the_drivers_own_data_source_serves() throws Exception {
        nodes.startFirst(nodes.open(builder(simple())), KEY);

        assertThat(nodes.awaitStart().term().isHeld()).isTrue();
    }

    @Test
    void a_pool_serves_and_the_only_connection_in_it_is_not_taken() throws Exception {
        try (HikariDataSource pool = filled(new HikariDataSource())) {
            pool.setJdbcUrl(nodes.server.url().replaceFirst("\\?.*", ""));
            pool.setUsername(simple().getUser());
            pool.setPassword(simple().getPassword());
            try (Connection all = pool.getConnection()) {
                nodes.startFirst(nodes.open(builder(pool)), KEY);
                nodes.awaitStart();
                assertThat(all.isValid(10)).isTrue();
            }
            assertThat(pool.getHikariPoolMXBean().getTotalConnections()).isEqualTo(1);
        }
    }

    @Test
    @Tag("thorough")
    void a_pool_around_another_data_source_serves() throws Exception {
        try (HikariDataSource pool = filled(new HikariDataSource())) {
            pool.setDataSource(simple());
            nodes.startFirst(nodes.open(builder(pool)), KEY);

            assertThat(nodes.awaitStart().term().isHeld()).isTrue();
        }
    }

    /** As with credentials that are valid for some minutes only. */
    @Test
    @Tag("thorough")
    void the_password_is_read_again_before_each_connection() throws Exception {
        AtomicInteger reads = new AtomicInteger();
        String password = simple().getPassword();
        try (HikariDataSource pool = filled(new HikariDataSource() {
            @Override
            public String getPassword() {
                reads.incrementAndGet();
                return password;
            }
        })) {
            pool.setJdbcUrl(nodes.server.url().replaceFirst("\\?.*", ""));
            pool.setUsername(simple().getUser());
            nodes.startFirst(
                    nodes.open(builder(pool)
                            .node(dev.highlander.lock.Node.named("d2-again"))
                            .stopOnOutage()),
                    KEY);
            nodes.awaitStart();
            int before = reads.get();

            nodes.terminate("d2-again");

            nodes.awaitStart();
            assertThat(reads.get()).isGreaterThan(before);
        }
    }

    @Test
    void one_whose_settings_can_not_be_read_is_refused_with_what_to_do() {
        DataSource opaque = (DataSource) Proxy.newProxyInstance(
                DataSource.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                (proxy, method, args) -> method.getReturnType() == boolean.class ? (Object) false : null);

        assertThatThrownBy(() -> builder(opaque).connect())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("can't be read")
                .hasMessageContaining("connections(...)");
    }

    @Test
    void one_of_another_database_is_refused() {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl("jdbc:h2:mem:test");

            assertThatThrownBy(() -> builder(pool).connect())
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("not one of Postgres");
        }
    }

    @Test
    void the_settings_of_a_data_source_are_held_against_the_lease_like_those_of_a_url() throws Exception {
        PGSimpleDataSource source = simple();
        source.setReadOnly(true);

        assertThatThrownBy(() -> builder(source).connect())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("readOnly=true");
    }

    @Test
    @Tag("thorough")
    void a_wrapper_that_only_unwraps_serves() throws Exception {
        PGSimpleDataSource inner = simple();
        DataSource wrapper = (DataSource) Proxy.newProxyInstance(
                DataSource.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                (proxy, method, args) -> switch (method.getName()) {
                    case "isWrapperFor" -> true;
                    case "unwrap" -> inner;
                    default -> throw new AssertionError(method + " was called");
                });
        nodes.startFirst(nodes.open(builder(wrapper)), KEY);

        assertThat(nodes.awaitStart().term().isHeld()).isTrue();
    }
}
