package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Properties;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** Where a data source leads, without a connection. */
class DataSourceUrlTest {
    @Test
    void a_pool_tells_its_url_its_log_in_and_what_it_tells_the_driver() {
        try (HikariDataSource pool = pool()) {
            DatabaseUrl url = DatabaseUrl.of(pool).orElseThrow();

            assertThat(url.jdbcUrl()).isEqualTo("jdbc:postgresql://h:5432/d");
            assertThat(url.properties())
                    .containsAllEntriesOf(
                            Map.of("user", "u", "password", "p", "socketTimeout", "3", "sslmode", "require"));
        }
    }

    @Test
    void the_drivers_own_tells_what_is_set_on_it() {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl("jdbc:postgresql://h/d");
        source.setUser("u");
        source.setSocketTimeout(3);

        assertThat(DatabaseUrl.of(source).orElseThrow().properties())
                .containsAllEntriesOf(Map.of("user", "u", "socketTimeout", "3"));
    }

    /** As what writes a trace of each statement does. */
    @Test
    void a_wrapper_without_getters_tells_what_the_pool_in_it_does() {
        try (HikariDataSource pool = pool()) {
            assertThat(DatabaseUrl.of(wrapping(pool)).orElseThrow().properties())
                    .containsEntry("user", "u");
        }
    }

    /** As the driver has it: a pool gives it user and password beside the URL. */
    @Test
    void the_url_outranks_what_a_pool_has_beside_it() {
        try (HikariDataSource pool = pool()) {
            pool.setJdbcUrl("jdbc:postgresql://h/d?user=app&sslmode=verify-full");
            pool.addDataSourceProperty("sslmode", "disable");

            assertThat(DatabaseUrl.of(pool).orElseThrow().properties())
                    .containsAllEntriesOf(Map.of("user", "app", "password", "p", "sslmode", "verify-full"));
        }
    }

    /** DBCP has no getter for them. */
    @Test
    void properties_that_a_pool_keeps_to_itself_are_read() {
        Properties hidden = new Properties();
        hidden.setProperty("sslmode", "verify-full");

        assertThat(DatabaseUrl.of(new Secretive(hidden)).orElseThrow().properties())
                .containsEntry("sslmode", "verify-full");
    }

    /** Has the field of DBCP's pool. */
    private static final class Secretive extends PGSimpleDataSource {
        private static final long serialVersionUID = 1;

        @SuppressWarnings({"unused", "FieldCanBeLocal"})
        private final Properties connectionProperties;

        Secretive(Properties properties) {
            setUrl("jdbc:postgresql://h/d");
            connectionProperties = properties;
        }
    }

    @Test
    void one_that_hides_all_tells_nothing() {
        assertThat(DatabaseUrl.of(wrapping(null))).isEmpty();
    }

    @Test
    void one_of_another_database_is_refused_by_its_kind() {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl("jdbc:h2:mem:test");

            assertThatThrownBy(() -> DatabaseUrl.of(pool))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll("h2", "Postgres");
        }
    }

    private static HikariDataSource pool() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl("jdbc:postgresql://h/d?sslmode=require");
        pool.setUsername("u");
        pool.setPassword("p");
        pool.addDataSourceProperty("socketTimeout", 3);
        return pool;
    }

    private static DataSource wrapping(DataSource inner) {
        return (DataSource) Proxy.newProxyInstance(
                DataSourceUrlTest.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                (proxy, method, args) -> switch (method.getName()) {
                    case "isWrapperFor" -> ((Class<?>) args[0]).isInstance(inner);
                    case "unwrap" -> ((Class<?>) args[0]).cast(inner);
                    default -> throw new AssertionError(method + " was called");
                });
    }
}
