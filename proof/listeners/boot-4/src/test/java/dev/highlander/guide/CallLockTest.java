package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("thorough")
class CallLockTest {
    private static CallLock lockOn(String url) {
        DriverManagerDataSource source = new DriverManagerDataSource(url);
        return new CallLock(
                new JdbcTemplate(source), new TransactionTemplate(new DataSourceTransactionManager(source)));
    }

    private static void assertExcludesOnlyItsName(BiPredicate<String, Runnable> lock) {
        Runnable others = () -> {
            assertThat(lock.test("import", () -> {})).isFalse();
            assertThat(lock.test("export", () -> {})).isTrue();
        };

        assertThat(lock.test("import", () -> CompletableFuture.runAsync(others).join()))
                .isTrue();
        assertThat(lock.test("import", () -> {})).isTrue();
    }

    @Test
    void on_postgres() {
        PostgresServer server = PostgresServer.shared(18);

        assertExcludesOnlyItsName(lockOn(server.url(server.newDatabase()))::onPostgres);
    }

    @ParameterizedTest
    @EnumSource(Make.class)
    void on_mysql(Make make) {
        assumeTrue(make.isInstalled(), make.missing());
        try (MySqlServer server = MySqlServer.start(make)) {
            CallLock lock = lockOn(server.url(server.port()));
            lock.database().execute("create table call_lock (name varchar(200) primary key)");
            lock.database().execute("insert into call_lock values ('import'), ('export')");

            assertExcludesOnlyItsName(lock::onMySql);
        }
    }
}
