package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.h2.tools.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.boot.sql.init.dependency.DatabaseInitializationDependencyConfigurer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.datasource.AbstractDataSource;

/** Applications whose database is not Postgres. */
@Tag("slow")
class OtherDatabaseTest {
    private static final String DEVTOOLS =
            "org.springframework.boot.devtools.autoconfigure.LocalDevToolsAutoConfiguration";

    private final Ran ran = new Ran();

    private ApplicationContextRunner application(DataSource database) {
        return Fakes.plain()
                .withPropertyValues("highlander.lease=1s", "highlander.when-stuck=report")
                .withBean("books", DataSource.class, () -> database)
                .withBean(Relay.class, () -> new Relay(ran));
    }

    @Test
    @Tag("thorough")
    void a_database_server_runs_a_singleton_on_one_instance_at_a_time() throws Exception {
        Server server = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
        try {
            String url = "jdbc:h2:tcp://localhost:" + server.getPort() + "/mem:books;DB_CLOSE_DELAY=-1";
            application(pool(url)).withPropertyValues("highlander.lease=8s").run(first -> {
                assertThat(first.getBean(Locks.class)).isInstanceOf(JdbcLocks.class);
                assertThat(ran.next()).isEqualTo("relay began");
                application(pool(url)).withPropertyValues("highlander.lease=8s").run(second -> {
                    assertThat(holderSeenBy(second)).isPresent();
                    assertThat(ran.isEmpty()).isTrue();

                    first.getSourceApplicationContext().close();

                    assertThat(List.of(ran.next(), ran.next())).containsExactly("relay ended", "relay began");
                });
            });
        } finally {
            server.stop();
        }
    }

    private static Optional<Holder> holderSeenBy(ApplicationContext application) throws Exception {
        return application
                .getBean(Locks.class)
                .holder(Key.of("relay"))
                .toCompletableFuture()
                .get(2, TimeUnit.MINUTES);
    }

    @Test
    @Tag("thorough")
    void a_property_names_the_schema_of_the_tables() {
        DataSource database = pool("jdbc:h2:mem:schemas;INIT=create schema if not exists locks");
        application(database)
                .withPropertyValues("highlander.locks=jdbc", "highlander.jdbc.schema=locks")
                .run(application -> {
                    assertThat(ran.next()).isEqualTo("relay began");
                    try (Connection connection = database.getConnection();
                            ResultSet table = connection.getMetaData().getTables(null, null, "HIGHLANDER_KEY", null)) {
                        assertThat(table.next()).isTrue();
                        assertThat(table.getString("TABLE_SCHEM")).isEqualTo("LOCKS");
                    }
                });
    }

    @Test
    void the_url_decides_where_the_locks_are() {
        for (String server : List.of("mysql", "mariadb", "sqlserver", "oracle")) {
            application(new Mock("jdbc:" + server + "://db.example/books"))
                    .run(context -> assertThat(context.getBean(Locks.class)).isInstanceOf(JdbcLocks.class));
        }
        for (String unknown : List.of("jdbc:db2://db.example/books", "jdbc:hsqldb:file:books")) {
            assertRefused(application(new Mock(unknown)), "to a Postgres");
        }
    }

    @Test
    void a_portable_node_uses_any_database_that_is_not_in_its_memory() {
        String portable = "highlander.jdbc.portable=true";
        application(new Mock("jdbc:db2://db.example/books"))
                .withPropertyValues(portable)
                .run(context -> assertThat(context.getBean(Locks.class)).isInstanceOf(JdbcLocks.class));
        assertRefused(
                application(new Mock("jdbc:derby:memory:books")).withPropertyValues(portable), "is in the memory");
    }

    @Test
    void who_asks_for_postgres_is_refused() {
        ApplicationContextRunner application = application(new Mock("jdbc:mysql://db.example/books"));

        assertRefused(application.withPropertyValues("highlander.locks=postgres"), "to a Postgres");
        assertRefused(application.withPropertyValues("highlander.postgres.ledger=true"), "to a Postgres");
    }

    @Test
    void a_database_in_memory_is_refused_unless_it_is_asked_for() {
        ApplicationContextRunner application = application(h2("jdbc:h2:mem:asked;DB_CLOSE_DELAY=-1"));

        assertRefused(application, "\"books\" is in the memory");
        application.withPropertyValues("highlander.locks=jdbc").run(context -> {
            assertThat(context.getBean(Locks.class)).isInstanceOf(JdbcLocks.class);
            assertThat(ran.next()).isEqualTo("relay began");
        });
    }

    @Test
    void singletons_run_on_a_database_in_memory_while_devtools_are_active() {
        application(h2("jdbc:h2:mem:tools")).withBean(DEVTOOLS, Object.class).run(context -> {
            assertThat(context.getBean(Locks.class)).isInstanceOf(LocalLocks.class);
            assertThat(ran.next()).isEqualTo("relay began");
        });
    }

    @Test
    void only_under_devtools_a_start_names_the_locks_that_never_wait() {
        ApplicationContextRunner application = application(new Mock("jdbc:mysql://db.example/books"));
        application.run(context -> assertThat(WaitAdvice.of(context.getBeanFactory(), context.getBean(Locks.class)))
                .isEmpty());
        application
                .withBean(DEVTOOLS, Object.class)
                .run(context -> assertThat(WaitAdvice.of(context.getBeanFactory(), context.getBean(JdbcLocks.class)))
                        .get()
                        .asString()
                        .contains("highlander.locks=local"));
    }

    @Test
    void an_application_on_sqlite_is_advised_to_use_lock_files(@TempDir Path folder) {
        ApplicationContextRunner application = application(new Mock("jdbc:sqlite:books"));
        application.run(context -> assertThat(context)
                .getFailure()
                .hasMessageContaining("highlander.locks=local")
                .hasMessageNotContaining("Postgres"));
        application
                .withPropertyValues("highlander.locks=local", "highlander.local.directory=" + folder)
                .run(context -> assertThat(ran.next()).isEqualTo("relay began"));
    }

    /** Flyway refuses a new database in which somebody else has created tables. */
    @Test
    void the_application_creates_its_tables_first() {
        application(new Mock("jdbc:mysql://db.example/books"))
                .withUserConfiguration(Scripts.class)
                .run(context -> assertThat(context.getBeanFactory().containsSingleton("scripts"))
                        .isTrue());
    }

    /** Locks in a database file exclude nobody on another machine, so each machine runs its own copy. */
    @Test
    void locks_in_a_file_are_told_in_the_log() throws Exception {
        for (String file : List.of("jdbc:h2:file:./books", "jdbc:h2:~/books")) {
            try (Log log = Log.of("dev.highlander.spring")) {
                start(file);
                assertThat(log.awaits("is a file")).contains("\"books\"");
            }
        }
    }

    @Test
    void locks_on_a_server_are_not() {
        try (Log log = Log.of("dev.highlander.spring")) {
            start("jdbc:h2:tcp://db.example/books");
            assertThat(log.all()).noneMatch(line -> line.contains("is a file"));
        }
    }

    private static void start(String url) {
        Fakes.plain()
                .withBean("books", DataSource.class, () -> new Mock(url))
                .run(context -> assertThat(context).hasNotFailed());
    }

    private static void assertRefused(ApplicationContextRunner application, String why) {
        application.run(context -> assertThat(context).getFailure().hasStackTraceContaining(why));
    }

    private static DataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        return pool;
    }

    private static DataSource h2(String url) {
        JdbcDataSource source = new JdbcDataSource();
        source.setUrl(url);
        return source;
    }

    /** A database that can't be reached. */
    static class Mock extends AbstractDataSource {
        private final String url;

        Mock(String url) {
            this.url = url;
        }

        public String getUrl() {
            return url;
        }

        @Override
        public Connection getConnection() throws SQLException {
            throw new SQLException("The server is down.", "08001");
        }

        @Override
        public Connection getConnection(String user, String password) throws SQLException {
            return getConnection();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(DatabaseInitializationDependencyConfigurer.class)
    static class Scripts {
        @Bean
        @Lazy
        DataSourceScriptDatabaseInitializer scripts(DataSource database) {
            return new DataSourceScriptDatabaseInitializer(database, new DatabaseInitializationSettings());
        }
    }

    record Relay(Ran ran) {
        @ClusterSingleton("relay")
        void loop() throws InterruptedException {
            ran.untilInterrupted("relay");
        }
    }
}
