package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application's own data source. */
@Tag("slow")
final class DataSourcesTest {
    private static HikariDataSource pool(String name) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl("jdbc:h2:mem:" + name);
        config.setUsername("sa");
        config.setPassword("");
        config.setMaximumPoolSize(1);
        return new HikariDataSource(config);
    }

    @Test
    void an_exhausted_pool_costs_no_key() throws Exception {
        try (HikariDataSource pool = pool("exhausted");
                Connection last = pool.getConnection();
                JdbcLocks locks = JdbcLocks.connect(pool)) {
            Claimed claimed = new Claimed(locks, "relay");

            assertThat(claimed.await().token()).isPositive();
            assertThat(last.isValid(1)).isTrue();
            claimed.end();
        }
    }

    @Test
    void any_other_data_source_gives_one_connection_which_is_kept() throws Exception {
        try (HikariDataSource pool = pool("borrowed");
                JdbcLocks locks = JdbcLocks.connect(unreadable(pool))) {
            Claimed claimed = new Claimed(locks, "relay");
            claimed.await();

            assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isEqualTo(1);
            claimed.end();
        }
    }

    /** Gives connections, and tells nothing about itself. */
    private static DataSource unreadable(DataSource pool) {
        return (DataSource) Proxy.newProxyInstance(
                DataSource.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                (self, method, arguments) -> method.getName().equals("getConnection") ? pool.getConnection() : false);
    }
}
