package dev.highlander.listeners;

import static dev.highlander.listeners.ListenerContract.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.spring.ClusterSingleton;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Postgres ends the session of the locks, and the node takes its keys back while its polls go on. */
@Tag("thorough")
class PollerAfterReconnectTest {
    @Test
    void only_polls_that_keep_or_await_an_earlier_connection_to_the_database_of_the_locks_are_a_problem() {
        String url = PostgresServer.shared(18).url();
        JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(url));
        admin.execute("create database reconnect");
        String ofLocks = url.replaceFirst("/\\w+\\?", "/reconnect?");
        try (var context = new SpringApplicationBuilder(ListenerContract.Application.class, Flows.class)
                .properties("highlander.url=" + ofLocks, "other=" + url, "highlander.lease=15s")
                .properties("highlander.when-stuck=report", "spring.task.scheduling.pool.size=5")
                // The fence's pass would wait for the full pool too, and could be taken for the second poll.
                .properties("highlander.fence-transactions=false", "spring.main.banner-mode=off")
                .run()) {
            Flows flows = context.getBean(Flows.class);
            List<Singleton> all = context.getBean(Highlander.class).singletons();
            Handler.pass(flows.areAtWork);
            var small = context.getBean("small", HikariDataSource.class).getHikariPoolMXBean();
            soon().until(() -> small.getThreadsAwaitingConnection() == 1);
            List<Term> terms =
                    all.stream().map(each -> each.term().orElseThrow()).toList();

            admin.execute("select pg_terminate_backend(pid) from pg_stat_activity"
                    + " where datname = 'reconnect' and application_name not like '%JDBC Driver'");

            try {
                soon().during(Duration.ofSeconds(2)).until(() -> hanging(all), Set.of("first", "second")::equals);
            } finally {
                flows.mayEnd.countDown();
            }
            soon().until(() -> hanging(all).isEmpty());
            assertThat(terms).allMatch(Term::isHeld);
        }
    }

    private static Set<String> hanging(List<Singleton> all) {
        return all.stream()
                .filter(each -> NodeHealth.troubleOf(each).isPresent())
                .map(each -> each.key().toString())
                .collect(Collectors.toSet());
    }

    static class Flows {
        final CountDownLatch areAtWork = new CountDownLatch(3);
        final CountDownLatch mayEnd = new CountDownLatch(1);

        @Bean
        HikariDataSource small(@Value("${highlander.url}") String url) {
            return poolOfOne(url);
        }

        @Bean
        HikariDataSource imports(@Value("${highlander.url}") String url) {
            return poolOfOne(url);
        }

        @Bean
        HikariDataSource other(@Value("${other}") String url) {
            return poolOfOne(url);
        }

        @Bean
        @ClusterSingleton("first")
        IntegrationFlow first(@Qualifier("small") DataSource pool) {
            return pollOnce(() -> keepConnection(pool));
        }

        @Bean
        @ClusterSingleton("second")
        IntegrationFlow second(@Qualifier("small") DataSource pool) {
            return pollOnce(() -> keepConnection(pool));
        }

        @Bean
        @ClusterSingleton("elsewhere")
        IntegrationFlow elsewhere(@Qualifier("other") DataSource pool) {
            return pollOnce(() -> keepConnection(pool));
        }

        @Bean
        @ClusterSingleton("import")
        IntegrationFlow longImport(@Qualifier("imports") DataSource pool) {
            return pollOnce(() -> {
                areAtWork.countDown();
                while (mayEnd.getCount() > 0) {
                    new JdbcTemplate(pool).execute("select pg_sleep(0.5)");
                }
            });
        }

        private void keepConnection(DataSource pool) {
            new JdbcTemplate(pool).execute((ConnectionCallback<Boolean>) connection -> {
                areAtWork.countDown();
                Handler.pass(mayEnd);
                return true;
            });
        }

        private static HikariDataSource poolOfOne(String url) {
            HikariDataSource pool = new SilentDatabase.Beans().pool(url);
            pool.setMaximumPoolSize(1);
            return pool;
        }

        private static IntegrationFlow pollOnce(Runnable handler) {
            return IntegrationFlow.fromSupplier(
                            () -> "order", adapter -> adapter.poller(Pollers.fixedDelay(Duration.ofHours(1))))
                    .handle(order -> handler.run())
                    .get();
        }
    }
}
