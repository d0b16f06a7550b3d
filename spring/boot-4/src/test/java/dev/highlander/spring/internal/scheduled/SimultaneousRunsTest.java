package dev.highlander.spring.internal.scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Log;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** The warnings about jobs that would take turns on Spring's scheduler, but run at once because each has its own key. */
@Tag("slow")
class SimultaneousRunsTest extends ScheduledFixture {
    private static final String SIZE = "spring.task.scheduling.pool.size=";

    @Test
    void runs_that_use_up_a_connection_pool_get_one_warning() {
        assertThat(warnings(application(), 2, true)).singleElement().asString().contains("2 connections");
    }

    @Test
    void a_spare_connection_or_the_default_scheduler_gets_none() {
        assertThat(warnings(application(), 4, true)).isEmpty();
    }

    @Test
    void connections_that_were_given_back_do_not_count() {
        assertThat(warnings(application(), 2, false)).isEmpty();
    }

    @Test
    void more_runs_than_the_size_that_the_application_has_set_get_one_warning() {
        assertThat(warnings(application().withPropertyValues(SIZE + 1), 4, true))
                .hasSize(1);
    }

    @Test
    void as_many_runs_as_that_size_get_none() {
        assertThat(warnings(application().withPropertyValues(SIZE + 3), 4, true))
                .isEmpty();
    }

    @Test
    void the_size_of_a_scheduler_bean_counts_too() {
        assertThat(warnings(application(TwoThreads.class), 4, true)).hasSize(1);
    }

    /** Lets three runs overlap, each of which asks for a connection. */
    private static List<String> warnings(ApplicationContextRunner application, int poolSize, boolean keepsConnections) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl("jdbc:h2:mem:");
        pool.setMaximumPoolSize(poolSize);
        try (Log log = Log.of("dev.highlander.spring")) {
            application
                    .withBean(HikariDataSource.class, () -> pool)
                    .withPropertyValues("keeps=" + keepsConnections)
                    .withBean(Jobs.class)
                    .run(context -> {
                        Jobs jobs = context.getBean(Jobs.class);
                        int served = keepsConnections ? Math.min(3, poolSize) : 3;
                        await().atMost(TIMEOUT)
                                .until(() -> jobs.served.get() == served
                                        && pool.getHikariPoolMXBean().getThreadsAwaitingConnection() == 3 - served);
                        jobs.end.countDown();
                    });
            return log.all().stream().filter(line -> line.contains("at once")).toList();
        }
    }

    static class Jobs {
        final AtomicInteger served = new AtomicInteger();
        final CountDownLatch end = new CountDownLatch(1);
        private final DataSource pool;
        private final boolean keepsConnections;

        Jobs(DataSource pool, @Value("${keeps}") boolean keepsConnections) {
            this.pool = pool;
            this.keepsConnections = keepsConnections;
        }

        @Scheduled(fixedDelayString = "PT1H")
        @ClusterSingleton("invoices")
        void invoices() throws Exception {
            work();
        }

        @Scheduled(fixedDelayString = "PT1H")
        @ClusterSingleton("mails")
        void mails() throws Exception {
            work();
        }

        @Scheduled(fixedDelayString = "PT1H")
        @ClusterSingleton("reports")
        void reports() throws Exception {
            work();
        }

        private void work() throws Exception {
            synchronized (this) {
                if (!keepsConnections) {
                    pool.getConnection().close();
                }
            }
            Connection kept = keepsConnections ? pool.getConnection() : null;
            try (kept) {
                served.incrementAndGet();
                end.await();
            }
        }
    }

    static class TwoThreads {
        @Bean
        ThreadPoolTaskScheduler taskScheduler() {
            ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
            scheduler.setPoolSize(2);
            return scheduler;
        }
    }
}
