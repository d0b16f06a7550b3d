package dev.highlander.datadog;

import static org.awaitility.Awaitility.await;

import dev.highlander.SingletonListener;
import dev.highlander.State;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Locks;
import dev.highlander.spring.ClusterSingleton;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Runs a job and a loop for a few checks of their locks, prints the names of the sessions that hold locks, and ends. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
@Import(Shop.Work.class)
class Shop {
    static final String HOLDERS = "holders ";

    private static final AtomicInteger RUNS = new AtomicInteger();
    private static final AtomicInteger LOOPS = new AtomicInteger();

    /** Starts its own Postgres, because its network has only loopback. */
    public static void main(String[] settings) {
        try (PostgresServer server = PostgresServer.start(18);
                ConfigurableApplicationContext context = new SpringApplicationBuilder(Shop.class)
                        .web(WebApplicationType.NONE)
                        .properties("spring.config.name=none", "spring.datasource.url=" + server.url())
                        .run(settings)) {
            AtomicInteger checks = new AtomicInteger();
            context.getBean(Locks.class).listenToChecks(check -> checks.incrementAndGet());
            await().atMost(Duration.ofMinutes(5)).until(() -> RUNS.get() >= 3 && LOOPS.get() > 0 && checks.get() >= 3);
            System.out.println(HOLDERS + context.getBean(JdbcTemplate.class).queryForList("""
                    select distinct application_name from pg_stat_activity join pg_locks using (pid)
                    where locktype = 'advisory' and mode = 'ExclusiveLock'
                    """, String.class));
        }
        System.exit(0);
    }

    @Bean
    static SingletonListener listener(JdbcTemplate database) {
        return change -> {
            if (change.to() == State.RUNNING) {
                database.execute("select 1 as heard");
            }
        };
    }

    record Work(JdbcTemplate database) {
        @Scheduled(fixedDelay = 1000)
        @ClusterSingleton("bills")
        void bill() {
            database.execute("select 1 as billed");
            RUNS.incrementAndGet();
        }

        @ClusterSingleton("orders")
        void relay() throws InterruptedException {
            database.execute("select 1 as relayed");
            LOOPS.incrementAndGet();
            new CountDownLatch(1).await();
        }
    }
}
