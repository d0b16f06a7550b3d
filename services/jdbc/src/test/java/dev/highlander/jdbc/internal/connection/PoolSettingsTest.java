package dev.highlander.jdbc.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.embedded.Pool;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.jdbc.internal.connection.dbcp9.BasicDataSource;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** No test here opens a connection. */
final class PoolSettingsTest {
    private static final String URL = "jdbc:postgresql://localhost:1/app";

    @ParameterizedTest
    @EnumSource(names = {"HIKARI", "HIKARI_WITH_A_CLASS", "TOMCAT", "DBCP", "C3P0", "AGROAL"})
    void the_url_is_found_behind_a_wrapper_without_getters(Pool kind) throws Exception {
        DataSource pool = kind.open(new Pool.LogIn(URL, "app", "secret"), Map.of());
        try {
            assertThat(PoolSettings.urlOf(TermDataSource.of(pool)).orElseThrow())
                    .startsWith(URL);
        } finally {
            if (pool instanceof AutoCloseable closeable) {
                closeable.close();
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            localhost:5432/app?cloudSqlInstance=p%3Ar%3Amain | /app?user=u&cloudSqlInstance=p:r:main | ''       | true
            localhost:5432/app?cloudSqlInstance=p:r:main     | /app                                  | p:r:main | true
            localhost:5432/app?cloudSqlInstance=p:r:main     | /app?cloudSqlInstance=p:r:copy        | p:r:main | false
            localhost:5432/app?cloudSqlInstance=p:r:main     | /other                                | p:r:main | false
            localhost:5432/app?cloudSqlInstance=p:r:main     | /app                                  | ''       | false
            google:5432/app?cloudSqlInstance=p:r:main        | google/app?cloudSqlInstance=p:r:copy  | ''       | false
            google:5432/app?cloudSqlInstance=p:r:main        | google/app                            | p:r:copy | false
            google:5432/app?cloudSqlInstance=p:r:main        | google/app                            | ''       | true
            google:5432/app?cloudSqlInstance=p:r:main        | google/app?cloudSqlInstance=%         | ''       | true
            google:5432/app                                  | google/app                            | p:r:copy | true
            """)
    void instances_of_cloud_sql_and_alloydb_count_instead_of_the_hosts_if_both_are_known(
            String ofLocks, String ofPool, String property, boolean isSame) {
        for (String name : List.of("cloudSqlInstance", "alloydbInstanceName")) {
            try (HikariDataSource pool = new HikariDataSource()) {
                if (!property.isEmpty()) {
                    pool.addDataSourceProperty(name, property);
                }

                assertThat(PublicUrl.isSame(
                                "jdbc:postgresql://" + ofLocks.replace("cloudSqlInstance", name),
                                "jdbc:postgresql://" + ofPool.replace("cloudSqlInstance", name),
                                pool))
                        .as(name)
                        .isEqualTo(isSame);
            }
        }
    }

    @Test
    void a_look_at_the_url_asks_for_no_credentials() {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(URL);
            pool.setCredentialsProvider(() -> {
                throw new IllegalStateException("the vault is sealed");
            });

            assertThat(PoolSettings.urlOf(pool)).contains(URL);
            assertThatThrownBy(PoolSettings.of(pool).orElseThrow()::logIn).hasRootCauseMessage("the vault is sealed");
        }
    }

    @Test
    void a_getter_that_fails_refuses_a_log_in_but_not_a_look() {
        try (HikariDataSource pool = new Routing()) {
            assertThat(PoolSettings.urlOf(pool)).contains(URL);
            assertThatThrownBy(() -> PoolSettings.of(pool)).hasMessageContaining("getJdbcUrl() failed");
            assertThat(new DataSourceConnector(pool).where()).isEqualTo(PublicUrl.of(URL));
        }
    }

    @Test
    void a_pool_that_lends_its_connections_is_named_by_its_url_without_the_password() {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl("jdbc:mysql://app:secret@db.example/app?password=secret");
            pool.setSchema("orders");

            assertThat(new DataSourceConnector(pool).where()).isEqualTo("jdbc:mysql://db.example/app");
        }
    }

    /** A hidden class with one getter that fails, and one that no public class declares. */
    private static final class Routing extends HikariDataSource {
        @Override
        public String getJdbcUrl() {
            throw new IllegalStateException("no tenant");
        }

        @SuppressWarnings({"unused", "EffectivelyPrivate"}) // called by its name
        public String getUrl() {
            return URL;
        }
    }

    @Test
    void a_dbcp_whose_properties_cannot_be_found_is_refused_and_not_used_without_them() {
        PoolSettings settings = PoolSettings.of(new BasicDataSource()).orElseThrow();

        assertThatThrownBy(settings::logIn).hasMessageContaining("connectionProperties");
    }

    @Test
    void a_blank_password_and_properties_that_are_objects_are_kept() {
        Object callback = new Object();
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(URL);
            pool.setPassword(" ");
            pool.addDataSourceProperty("callback", callback);

            PoolSettings.LogIn logIn = PoolSettings.of(pool).orElseThrow().logIn();

            assertThat(logIn.password()).isEqualTo(" ");
            assertThat(logIn.properties())
                    .containsEntry("callback", callback)
                    .isNotSameAs(pool.getDataSourceProperties());
        }
    }
}
