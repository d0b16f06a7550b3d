package dev.highlander.spring.internal.connections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Key;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Ran;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * A database that freezes for longer than the lease must not leave a singleton stuck, because that would halt the whole application.
 * The data source has no {@code socketTimeout}.
 */
@Tag("thorough")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no SIGSTOP.")
class FrozenDatabaseTest {
    /** Leaves a singleton 6 s to stop, which is enough on a busy machine. */
    private static final Duration LEASE = Duration.ofSeconds(20);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void a_frozen_database_ends_the_singleton_and_nothing_else() throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                ConfigurableApplicationContext application = new SpringApplicationBuilder(Application.class)
                        .web(WebApplicationType.NONE)
                        .run(
                                "--spring.datasource.url=" + server.url(),
                                "--spring.datasource.hikari.validation-timeout=25000",
                                "--highlander.when-stuck=report",
                                "--highlander.postgres.url=" + server.url(),
                                "--highlander.postgres.ledger=true",
                                "--highlander.lease=" + LEASE)) {
            Ran ran = application.getBean(Ran.class);
            JdbcTemplate database = application.getBean(JdbcTemplate.class);
            assertThat(ran.next()).isEqualTo("waits for the database");
            CompletableFuture<Integer> request = CompletableFuture.supplyAsync(
                    () -> database.queryForObject("select 7 from pg_sleep(20)", Integer.class));
            await().atMost(TIMEOUT)
                    .until(() -> database.queryForObject(
                                    "select count(*) from pg_stat_activity where state = 'active' and query like '%pg_sleep(%'"
                                            + " and pid <> pg_backend_pid()",
                                    Integer.class)
                            == 2);

            Poller poller = application.getBean(Poller.class);
            assertThat(poller.began.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(application.getBean(Clock.class).began.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();

            List<ProcessHandle> frozen = freeze(server);
            try {
                assertThat(poller.ended.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                assertThat(ran.next()).isEqualTo("waits no more");
                Map<Key, State> stops = application.getBean(Application.class).stops;
                await().atMost(TIMEOUT).until(() -> stops.size() == 3);
                assertThat(stops.values()).containsOnly(State.STANDBY);
            } finally {
                signal("CONT", frozen);
            }

            assertThat(request.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(7);
            assertThat(ran.next()).isEqualTo("runs again began");
        }
    }

    private static List<ProcessHandle> freeze(PostgresServer server) throws IOException, InterruptedException {
        ProcessHandle postmaster = ProcessHandle.of(server.pid()).orElseThrow();
        signal("STOP", List.of(postmaster)); // it starts no further process then
        // The postmaster thaws last, or it could reap a process before that one has got its signal.
        List<ProcessHandle> all =
                Stream.concat(postmaster.descendants(), Stream.of(postmaster)).toList();
        signal("STOP", all);
        return all;
    }

    private static void signal(String name, List<ProcessHandle> processes) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("env", "LC_ALL=C", "kill", "-" + name));
        processes.forEach(each -> words.add(Long.toString(each.pid())));
        assertThat(new ProcessBuilder(words).inheritIO().start().waitFor()).isZero();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(excludeName = {Fakes.MONGO_OF_BOOT_3, Fakes.MONGO_OF_BOOT_4})
    @EnableScheduling
    static class Application {
        /** The state in which the first stop of each singleton has ended. */
        private final Map<Key, State> stops = new ConcurrentHashMap<>();

        @EventListener
        void on(Transition transition) {
            if (transition.from() == State.STOPPING) {
                stops.putIfAbsent(transition.key(), transition.to());
            }
        }

        @Bean
        Ran ran() {
            return new Ran();
        }

        @Bean
        Relay relay(Ran ran, JdbcTemplate database) {
            return new Relay(ran, database);
        }

        @Bean
        Poller poller(JdbcTemplate database) {
            return new Poller(database);
        }

        @Bean
        Clock clock() {
            return new Clock();
        }
    }

    /** Takes a connection once a second. The pool tries out idle ones first, and that hears no interrupt. */
    static class Poller {
        private final CountDownLatch began = new CountDownLatch(1);
        private final CountDownLatch ended = new CountDownLatch(1);
        private final JdbcTemplate database;

        Poller(JdbcTemplate database) {
            this.database = database;
        }

        @ClusterSingleton("poller")
        void loop() throws InterruptedException {
            try {
                while (true) {
                    database.execute("select 1");
                    began.countDown();
                    Thread.sleep(1000);
                }
            } finally {
                ended.countDown();
            }
        }
    }

    /** Each tick is recorded in the database of the locks before it runs. It reserves nothing, so the freeze stops it. */
    static class Clock {
        private final CountDownLatch began = new CountDownLatch(1);

        @Scheduled(cron = "* * * * * *")
        @ClusterSingleton(value = "clock", outlast = "0")
        void tick() {
            began.countDown();
        }
    }

    static class Relay {
        private final Ran ran;
        private final JdbcTemplate database;
        private final AtomicBoolean again = new AtomicBoolean();

        Relay(Ran ran, JdbcTemplate database) {
            this.ran = ran;
            this.database = database;
        }

        @ClusterSingleton("relay")
        void loop() throws InterruptedException {
            if (again.getAndSet(true)) {
                ran.untilInterrupted("runs again");
            }
            ran.tell("waits for the database");
            try {
                database.execute("select pg_sleep(3600)");
            } finally {
                ran.tell("waits no more");
            }
        }
    }
}
