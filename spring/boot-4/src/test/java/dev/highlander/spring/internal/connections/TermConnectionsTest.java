package dev.highlander.spring.internal.connections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.boot.jdbc.metadata.HikariDataSourcePoolMetadata;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The connections of a singleton are tied to its term. The data source is otherwise what it was. */
@Tag("slow")
class TermConnectionsTest {
    private static final Key KEY = Key.of("relay");

    private final FakeLocks locks =
            FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();

    private ApplicationContextRunner application() {
        return Fakes.on(locks)
                .withPropertyValues("books.jdbc-url=jdbc:h2:mem:books", "books.maximum-pool-size=3")
                .withUserConfiguration(Books.class);
    }

    @Test
    void a_loop_that_waits_for_an_answer_ends_when_its_key_is_lost() {
        assertEnds(Loop.class);
    }

    @Test
    void a_scheduled_run_that_waits_for_an_answer_ends_when_its_key_is_lost() {
        assertEnds(Scheduling.class);
    }

    @Test
    void the_data_source_unwraps_to_a_term_data_source() {
        application().run(context -> {
            DataSource source = context.getBean(DataSource.class);
            assertThat(source.isWrapperFor(TermDataSource.class)).isTrue();
            assertThat(source.unwrap(TermDataSource.class)).isInstanceOf(TermDataSource.class);
        });
    }

    private void assertEnds(Class<?> singleton) {
        FakeLocks once =
                FakeLocks.withLease(Time.system(), Lease.DEFAULT); // so that nothing has to be stopped in the end
        Fakes.on(once)
                .withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class))
                .withBean(Frozen.class)
                .withUserConfiguration(singleton)
                .run(context -> {
                    Frozen database = context.getBean(Frozen.class);
                    await().atMost(Duration.ofMinutes(2)).until(() -> once.waiting(KEY) == 1);
                    once.grant(KEY);
                    assertThat(next(database.seen())).isEqualTo("asked");

                    once.lose(KEY, Loss.DISCONNECTED);

                    assertThat(next(database.seen())).isEqualTo("aborted");
                });
    }

    @Test
    void the_thread_that_watches_connections_does_not_look_like_a_leak_of_the_application() {
        Fakes.on(locks).withBean(Frozen.class).withUserConfiguration(Loop.class).run(context -> {
            assertThat(next(context.getBean(Frozen.class).seen())).isEqualTo("asked");

            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> thread.getName().equals("highlander-connections"))
                    .extracting(Thread::getContextClassLoader)
                    .containsOnlyNulls();
            locks.giveToOther(KEY, "other");
        });
    }

    @Test
    void a_singleton_gets_no_connection_once_its_key_is_lost() {
        application().withBean(Relay.class).run(context -> {
            BlockingQueue<Object> seen = context.getBean(Relay.class).seen;
            assertThat(Proxy.isProxyClass(next(seen).getClass())).isTrue();

            locks.lose(KEY, Loss.DISCONNECTED);

            assertThat(next(seen)).isInstanceOf(SQLException.class).asString().contains("another node");
        });
    }

    @Test
    void connections_of_all_other_threads_are_those_of_the_pool() {
        application().run(context -> {
            try (Connection connection = context.getBean(DataSource.class).getConnection()) {
                assertThat(Proxy.isProxyClass(connection.getClass())).isFalse();
            }
        });
    }

    @Test
    void a_pool_keeps_its_type_its_settings_its_metrics_and_its_end() {
        application().run(context -> {
            HikariDataSource pool = context.getBean(HikariDataSource.class);
            assertThat(AopUtils.isAopProxy(pool)).isTrue();
            assertThat(pool.getMaximumPoolSize()).isEqualTo(3);
            assertThat(pool.unwrap(HikariDataSource.class).getMaximumPoolSize()).isEqualTo(3);
            try (Connection connection = pool.getConnection()) {
                assertThat(connection.isValid(10)).isTrue();
                HikariDataSource asBootSeesIt = DataSourceUnwrapper.unwrap(pool, HikariDataSource.class);
                assertThat(new HikariDataSourcePoolMetadata(asBootSeesIt).getActive())
                        .isEqualTo(1);
            }

            context.getSourceApplicationContext().close();

            assertThat(pool.isClosed()).isTrue();
        });
    }

    @Test
    void a_data_source_that_chooses_among_others_still_does() {
        application().withBean(Routing.class).run(context -> {
            try (Connection connection = context.getBean(Routing.class).getConnection()) {
                assertThat(connection.getMetaData().getURL()).isEqualTo("jdbc:h2:mem:routed");
            }
        });
    }

    @Test
    void an_application_whose_data_source_is_in_a_circle_of_beans_still_starts() {
        Fakes.on(locks)
                .withAllowCircularReferences(true)
                .withBean(Tenants.class)
                .withBean(Directory.class)
                .run(context -> {
                    DataSource tenants = context.getBean(Tenants.class);
                    assertThat(context.getBean(Directory.class).database()).isSameAs(tenants);
                });
    }

    @Test
    void a_wrapper_below_the_pool_gets_one_warning() {
        try (Log log = Log.of("dev.highlander.postgres")) {
            application().run(context -> {
                HikariDataSource pool = context.getBean(HikariDataSource.class);
                pool.setDataSource(new SingleConnectionDataSource("jdbc:h2:mem:wrapped", true));
                CompletableFuture<Boolean> done = new CompletableFuture<>();
                context.getBean(Highlander.class).schedule("wrapped", Schedule.oncePerTerm(), run -> {
                    pool.getConnection().close();
                    pool.getConnection().close();
                    done.complete(true);
                });
                done.get(2, TimeUnit.MINUTES);

                assertThat(log.all())
                        .filteredOn(line -> line.contains(SingleConnectionDataSource.class.getName()))
                        .singleElement()
                        .asString()
                        .contains("ofPool", "socketTimeout");
            });
        }
    }

    @Test
    void a_property_leaves_all_data_sources_alone() {
        application()
                .withPropertyValues("highlander.abort-connections=false")
                .run(context -> assertThat(AopUtils.isAopProxy(context.getBean(DataSource.class)))
                        .isFalse());
    }

    private static Object next(BlockingQueue<Object> seen) throws InterruptedException {
        Object next = seen.poll(2, TimeUnit.MINUTES);
        assertThat(next).isNotNull();
        return next;
    }

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties
    static class Books {
        @Bean
        @ConfigurationProperties("books")
        HikariDataSource books() {
            return DataSourceBuilder.create().type(HikariDataSource.class).build();
        }
    }

    static class Routing extends AbstractRoutingDataSource {
        Routing() {
            JdbcDataSource routed = new JdbcDataSource();
            routed.setUrl("jdbc:h2:mem:routed");
            setTargetDataSources(Map.of("routed", routed));
        }

        @Override
        protected Object determineCurrentLookupKey() {
            return "routed";
        }
    }

    /** Answers a commit only when the connection is aborted, whether its caller is interrupted or not. */
    static class Frozen extends AbstractDataSource {
        private final BlockingQueue<Object> seen = new LinkedBlockingQueue<>();

        BlockingQueue<Object> seen() {
            return seen;
        }

        @Override
        public Connection getConnection() {
            CompletableFuture<String> answer = new CompletableFuture<>();
            return (Connection) Proxy.newProxyInstance(
                    Frozen.class.getClassLoader(), new Class<?>[] {Connection.class}, (self, method, arguments) -> {
                        switch (method.getName()) {
                            case "commit" -> {
                                seen.add("asked");
                                seen.add(answer.join());
                            }
                            case "abort" -> answer.complete("aborted");
                            case "isClosed" -> {
                                return answer.isDone();
                            }
                            default -> {}
                        }
                        return null;
                    });
        }

        @Override
        public Connection getConnection(String user, String password) {
            return getConnection();
        }
    }

    static class Tenants extends Frozen {
        @Autowired
        @SuppressWarnings("unused") // it closes the circle
        private Directory directory;
    }

    @Lazy // so that the data source is made first
    record Directory(DataSource database) {}

    static class Loop {
        private final DataSource database;

        Loop(DataSource database) {
            this.database = database;
        }

        @ClusterSingleton("relay")
        void loop() throws SQLException {
            try (Connection connection = database.getConnection()) {
                connection.commit();
            }
        }
    }

    @EnableScheduling
    static class Scheduling {
        private final DataSource database;

        Scheduling(DataSource database) {
            this.database = database;
        }

        @Scheduled(fixedDelay = 1)
        @ClusterSingleton("relay")
        void run() throws SQLException {
            try (Connection connection = database.getConnection()) {
                connection.commit();
            }
        }
    }

    static class Relay {
        private final BlockingQueue<Object> seen = new LinkedBlockingQueue<>();
        private final DataSource database;

        Relay(DataSource database) {
            this.database = database;
        }

        @ClusterSingleton("relay")
        void loop() throws InterruptedException, SQLException {
            try (Connection connection = database.getConnection()) {
                seen.add(connection);
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                try {
                    seen.add(database.getConnection());
                } catch (SQLException refused) {
                    seen.add(refused);
                }
                throw e;
            }
        }
    }
}
