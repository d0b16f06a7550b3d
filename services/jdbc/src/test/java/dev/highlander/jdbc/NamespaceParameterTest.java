package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Namespace;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class NamespaceParameterTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:postgresql://db/app?namespace=a%20shop",
                "jdbc:mysql://db/app?user=app&namespace=a%20shop&password=secret",
                "jdbc:mariadb://db/app?namespace=a%20shop",
                "jdbc:p6spy:mysql://db/app?namespace=a%20shop",
                "jdbc:hsqldb:mem:app;namespace=a shop;user=app"
            })
    void a_parameter_that_the_driver_lacks_must_name_the_namespace_of_the_node(String url) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NamespaceParameter.check(url, Namespace.DEFAULT))
                .withMessageNotContaining("secret");
        NamespaceParameter.check(url, new Namespace("a shop"));
    }

    @Test
    void the_url_of_a_data_source_counts_too() {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(PostgresServer.shared(18).url() + "&namespace=shop");

            assertThatIllegalArgumentException()
                    .isThrownBy(
                            () -> JdbcLocks.builder().dataSource(pool).connect().close())
                    .withMessageContaining("--namespace");
        }
    }

    @Test
    void a_driver_may_have_a_parameter_of_that_name() throws SQLException {
        Driver driver = new org.postgresql.Driver() {
            @Override
            public boolean acceptsURL(String url) {
                return url.startsWith("jdbc:spaces:");
            }

            @Override
            public DriverPropertyInfo[] getPropertyInfo(String url, Properties given) {
                return new DriverPropertyInfo[] {new DriverPropertyInfo("Namespace", null)};
            }
        };
        DriverManager.registerDriver(driver);
        try {
            NamespaceParameter.check("jdbc:spaces://db?namespace=USER", Namespace.DEFAULT);
        } finally {
            DriverManager.deregisterDriver(driver);
        }
    }
}
