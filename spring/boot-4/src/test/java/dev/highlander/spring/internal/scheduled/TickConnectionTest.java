package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Ran;
import java.sql.Connection;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Scheduled;

/** If ticks were recorded through the application's pool, a change of its schema or its exhaustion would stop all cron jobs. */
@Tag("thorough")
class TickConnectionTest {
    @Test
    void ticks_go_on_after_a_change_of_the_schema_and_while_the_pool_is_exhausted() {
        PostgresServer server = PostgresServer.shared(18);
        String url = server.url(server.newDatabase());
        JdbcTemplate database = new JdbcTemplate(new DriverManagerDataSource(url));
        database.execute("create schema tenant");
        Ran ran = new Ran();
        Fakes.plain()
                .withPropertyValues(
                        "highlander.postgres.ledger=true", "highlander.lease=8s", "highlander.when-stuck=report")
                .withBean(Ran.class, () -> ran)
                .withBean("dataSource", HikariDataSource.class, () -> poolOfOne(url))
                .withUserConfiguration(ScheduledFixture.Scheduling.class, CleanUp.class)
                .run(context -> {
                    assertThat(ran.next()).isEqualTo("ran");
                    try (Connection only = context.getBean(DataSource.class).getConnection()) {
                        only.setSchema("tenant");
                        assertThat(List.of(ran.next(), ran.next())).containsOnly("ran");
                    }
                    assertThat(ran.next()).isEqualTo("ran");
                });
    }

    private static HikariDataSource poolOfOne(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(1);
        return pool;
    }

    record CleanUp(Ran ran) {
        @Scheduled(cron = "* * * * * *")
        @ClusterSingleton("jobs")
        void cleanUp() {
            ran.tell("ran");
        }
    }
}
