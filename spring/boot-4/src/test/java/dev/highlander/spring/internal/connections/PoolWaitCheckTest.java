package dev.highlander.spring.internal.connections;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.WhenStuck;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.lock.Bounds;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** The starter warns of a data source on which a singleton can wait for longer than it has to stop in. */
@Tag("slow")
class PoolWaitCheckTest {
    private static final String URL = "jdbc:postgresql://localhost:1/books";

    /** HikariCP is asked on another thread, so that the wait ends with the term. */
    @Test
    void nothing_is_said_of_boots_own_pool_as_it_is_by_default() {
        HikariDataSource byDefault = new HikariDataSource();
        byDefault.setJdbcUrl(URL);

        assertThat(warnings(byDefault)).isEmpty();
        assertThat(warnings(application(byDefault).withPropertyValues("highlander.abort-connections=false")))
                .singleElement()
                .asString()
                .contains("35 s");
    }

    /**
     * A subclass may choose a connection by the current thread. Hikari tries out idle connections, each for its validationTimeout,
     * until its connectionTimeout is over.
     */
    @Test
    void a_pool_whose_own_waits_are_too_long() {
        HikariDataSource byDefault = new ByTenant();
        byDefault.setJdbcUrl(URL);

        assertThat(warnings(byDefault)).singleElement().asString().contains("35 s", "\"books\"", "only 3 s", "3000 ms");
    }

    @Test
    void a_pool_of_another_database_server() {
        HikariDataSource byDefault = new ByTenant();
        byDefault.setJdbcUrl("jdbc:mysql://localhost:1/books");

        assertThat(warnings(byDefault)).singleElement().asString().contains("35 s");
    }

    @Test
    void nothing_is_said_of_a_quick_pool_without_a_socket_timeout() {
        assertThat(warnings(quick(URL))).isEmpty();
    }

    @Test
    void a_data_source_whose_connections_can_not_be_aborted() {
        Fixed fixed = new Fixed();
        fixed.setUrl(URL);

        assertThat(warnings(fixed))
                .singleElement()
                .asString()
                .contains("can't abort the connections", "\"books\"", "TermDataSource.of(pool)");
        assertThat(warnings(new DelegatingDataSource(quick(URL)))).hasSize(1);
        assertThat(warnings(TermDataSource.of(fixed))).isEmpty();
        assertThat(warnings(new DelegatingDataSource(TermDataSource.of(quick(URL)))))
                .isEmpty();
    }

    @Test
    void a_pool_that_is_hidden_in_a_wrapper_gets_one_warning() {
        HikariDataSource pool = slow();

        assertThat(warnings(application(new Traced(pool)).withBean("copy", DataSource.class, () -> new Traced(pool))))
                .singleElement()
                .asString()
                .contains("\"books\"", "TermDataSource.of(pool)");
        assertThat(warnings(TermDataSource.of(new DelegatingDataSource(pool)))).hasSize(1);
    }

    @Test
    void nothing_is_said_of_a_wrapper_whose_waits_end_in_time() {
        assertThat(warnings(new Traced(TermDataSource.of(slow())))).isEmpty();
        assertThat(warnings(TermDataSource.ofPool(new Traced(slow())))).isEmpty();
        assertThat(warnings(new Traced(quick(URL)))).isEmpty();
        assertThat(warnings(application(slow()).withBean(Traced.class))).isEmpty();
        assertThat(warnings(Fakes.granted().withBean(Traced.class, slow()).withUserConfiguration(Polling.class)))
                .noneMatch(line -> line.contains("data source"));
    }

    @Test
    void nothing_is_said_of_connections_that_are_not_to_be_aborted() {
        Fixed fixed = new Fixed();
        fixed.setUrl(URL);

        assertThat(warnings(application(fixed).withPropertyValues("highlander.abort-connections=false")))
                .isEmpty();
    }

    @Test
    void what_is_short_enough_follows_from_the_lease() {
        Duration ten = Duration.ofSeconds(10);

        assertThat(new PoolWaitCheck(Lease.of(Duration.ofSeconds(34)), true).ofPool("books", ten))
                .isEmpty();
        assertThat(new PoolWaitCheck(Lease.of(Duration.ofSeconds(33)), true).ofPool("books", ten))
                .get()
                .asString()
                .contains("only 9.9 s", "9900 ms", "which is 33 s");
    }

    @Test
    void the_warning_names_the_consequence() {
        Guarantee never = guarantee(true, Optional.of(Lease.DEFAULT));
        Guarantee perhaps = guarantee(false, Optional.of(Lease.DEFAULT));

        assertThat(toldOf(never, null)).contains("this JVM is halted");
        assertThat(toldOf(never, WhenStuck.REPORT)).contains("beside its successor");
        assertThat(toldOf(perhaps, null)).contains("beside its successor");
        assertThat(toldOf(perhaps, WhenStuck.HALT)).contains("this JVM is halted");
    }

    @Test
    void nothing_is_said_where_a_key_can_not_be_lost() {
        assertThat(PoolWaitCheck.of(guarantee(true, Optional.empty()), null)).isEmpty();
    }

    @Test
    void nothing_is_said_of_a_database_in_memory_or_where_nothing_runs() {
        HikariDataSource other = new HikariDataSource();
        other.setJdbcUrl("jdbc:h2:mem:books");
        HikariDataSource unused = new HikariDataSource();
        unused.setJdbcUrl(URL);

        assertThat(warnings(other)).isEmpty();
        try (Log log = Log.of("dev.highlander.spring")) {
            Fakes.granted()
                    .withBean("books", DataSource.class, () -> unused)
                    .run(context -> assertThat(context).hasNotFailed());
            assertThat(log.all()).isEmpty();
        }
    }

    @Test
    void the_driver_of_mariadb_needs_a_socket_timeout_for_a_poller_unless_closing_its_socket_ends_a_query() {
        String plain = "jdbc:mariadb://localhost:1/books";
        String url = "jdbc:mariadb:sequential://localhost:1/books";
        HikariDataSource withProperty = quick(url);
        withProperty.addDataSourceProperty("socketTimeout", 20000);

        assertThat(warningsWithPoller(quick(url))).singleElement().asString().contains("[books]", "socketTimeout");
        assertThat(warningsWithPoller(quick(url + "?socketTimeout=0"))).hasSize(1);
        assertThat(warningsWithPoller(quick(url + "?socketTimeout=20000"))).isEmpty();
        assertThat(warningsWithPoller(withProperty)).isEmpty();
        assertThat(warningsWithPoller(quick("jdbc:mysql://localhost:1/books"))).isEmpty();
        assertThat(warnings(quick(url))).isEmpty();
        assertThat(warningsWithPoller(quick(plain))).isEmpty();
        assertThat(warningsWithPoller(quick(plain), "highlander.fence-transactions=false"))
                .hasSize(1);
    }

    private static List<String> warningsWithPoller(DataSource source, String... properties) {
        return warnings(application(source).withPropertyValues(properties).withUserConfiguration(Polling.class))
                .stream()
                .filter(line -> line.contains("MariaDB"))
                .toList();
    }

    @EnableIntegration
    static class Polling {
        @Bean
        @ClusterSingleton("inbox")
        IntegrationFlow inbox() {
            return IntegrationFlow.fromSupplier(() -> null, adapter -> adapter.poller(Pollers.fixedDelay(1000)))
                    .nullChannel();
        }
    }

    private static String toldOf(Guarantee guarantee, @Nullable WhenStuck given) {
        return PoolWaitCheck.of(guarantee, given)
                .flatMap(waits -> waits.ofPool("books", Duration.ofSeconds(35)))
                .orElseThrow();
    }

    private static Guarantee guarantee(boolean neverTwo, Optional<Lease> lease) {
        return new Guarantee(neverTwo, neverTwo, lease, new Bounds(Map.of(), Optional.empty()));
    }

    private static HikariDataSource slow() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(URL);
        return pool;
    }

    private static HikariDataSource quick(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setConnectionTimeout(2000);
        pool.setValidationTimeout(1000);
        pool.setJdbcUrl(url);
        return pool;
    }

    private static List<String> warnings(DataSource source) {
        return warnings(application(source));
    }

    private static List<String> warnings(ApplicationContextRunner application) {
        try (Log log = Log.of("dev.highlander.spring")) {
            application.run(context -> assertThat(context).hasNotFailed());
            return List.copyOf(log.all());
        }
    }

    private static ApplicationContextRunner application(DataSource source) {
        return Fakes.granted().withBean("books", DataSource.class, () -> source).withBean(Idle.class);
    }

    /** Shows its pool only to {@code unwrap}, as OpenTelemetry's wrapper does. */
    static class Traced extends AbstractDataSource {
        private final DataSource pool;

        Traced(DataSource pool) {
            this.pool = pool;
        }

        @Override
        public Connection getConnection() throws SQLException {
            return pool.getConnection();
        }

        @Override
        public Connection getConnection(String user, String password) throws SQLException {
            return pool.getConnection(user, password);
        }

        @Override
        public boolean isWrapperFor(Class<?> type) throws SQLException {
            return pool.isWrapperFor(type);
        }

        @Override
        public <T> T unwrap(Class<T> type) throws SQLException {
            return pool.unwrap(type);
        }
    }

    static class ByTenant extends HikariDataSource {}

    static final class Fixed extends PGSimpleDataSource {
        private static final long serialVersionUID = 1;
    }

    static class Idle {
        @ClusterSingleton("idle")
        void loop() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }
}
