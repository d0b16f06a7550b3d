package dev.highlander.spring.internal.locks;

import static dev.highlander.spring.Refusals.SECRET;
import static dev.highlander.spring.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** {@code highlander.url} with the lock services that come with Highlander. {@code ClusterTest} covers the cluster. */
class UrlTest {
    private final Ran ran = new Ran();

    private ApplicationContextRunner application(String url, String... properties) {
        return Fakes.plain()
                .withPropertyValues("highlander.url=" + url)
                .withPropertyValues(properties)
                .withBean(Ran.class, () -> ran);
    }

    @Test
    void lock_files_are_in_the_directory_of_the_url_or_of_the_property(@TempDir Path directory) throws Exception {
        for (ApplicationContextRunner each : new ApplicationContextRunner[] {
            application(directory.toUri().toString()),
            application("file:", "highlander.local.directory=" + directory, "highlander.locks=local")
        }) {
            each.withUserConfiguration(OtherDatabaseTest.Relay.class).run(context -> {
                assertThat(ran.next()).isEqualTo("relay began");
                assertThat(((LocalLocks) context.getBean(Locks.class))
                                .directory()
                                .toRealPath())
                        .startsWith(directory.toRealPath());
            });
            assertThat(ran.next()).isEqualTo("relay ended");
        }
    }

    @Test
    @Tag("thorough")
    void tables_are_at_the_url_in_their_schema_and_come_after_the_scripts_of_the_application() {
        String url = "jdbc:h2:mem:url;INIT=create schema if not exists locks";
        application(url, "highlander.jdbc.schema=locks", "highlander.lease=1s", "highlander.when-stuck=report")
                .withBean(DataSource.class, () -> new DriverManagerDataSource("jdbc:h2:mem:beside"))
                .withUserConfiguration(OtherDatabaseTest.Scripts.class, OtherDatabaseTest.Relay.class)
                .run(context -> {
                    assertThat(context.getBean(Locks.class)).isInstanceOf(JdbcLocks.class);
                    assertThat(context.getBeanFactory().containsSingleton("scripts"))
                            .isTrue();
                    assertThat(ran.next()).isEqualTo("relay began");
                    assertThat(
                                    text(
                                            url,
                                            "select table_schema from information_schema.tables where table_name = 'HIGHLANDER_KEY'"))
                            .isEqualTo("LOCKS");
                });
    }

    @Test
    @Tag("thorough")
    void postgres_gets_the_log_in_and_the_ledger_and_a_missed_tick_is_made_up_for() throws Exception {
        try (PostgresServer server = PostgresServer.start(18)) {
            String database = server.newDatabase();
            String administrator = server.url(database);
            execute(administrator, "create role anna login superuser password '" + SECRET + "'");
            server.access("host all anna all scram-sha-256", "host all all all trust");
            ApplicationContextRunner application = application(
                            "postgres://localhost:" + server.port() + "/" + database,
                            "highlander.postgres.username=anna",
                            "highlander.postgres.password=" + SECRET,
                            "highlander.postgres.ledger=true",
                            "highlander.lease=8s")
                    .withUserConfiguration(Scheduling.class, Jobs.class);

            application.run(first -> assertThat(ran.next()).isEqualTo("began"));
            assertThat(
                            text(
                                    administrator,
                                    "select string_agg(distinct tableowner, ',') from pg_tables where tablename like 'highlander%'"))
                    .isEqualTo("anna");
            execute(administrator, "delete from highlander_jobs");
            String ledger =
                    text(administrator, "select tablename from pg_tables where tablename like 'highlander_ledger%'");
            execute(
                    administrator,
                    "insert into highlander_ticks select 'default', key, 'yearly() 0 0 0 1 1 *',"
                            + " now() - interval '2 years', token, 'a' from " + ledger + " where key = 'jobs'");

            application.run(second ->
                    assertThat(new String[] {ran.next(), ran.next()}).containsExactlyInAnyOrder("yearly", "began"));
        }
    }

    @Test
    @Tag("thorough")
    void postgres_stores_records_of_jobs_unless_the_property_is_false() throws SQLException {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();
        String url = server.url(database);
        String property = "highlander.postgres.job-records=true";

        application(url, "highlander.postgres.job-records=false")
                .run(context -> assertThat(
                                context.getBean(Locks.class).jobRecords().absence())
                        .hasValueSatisfying(why -> assertThat(why.what()).contains("job-records=false")));
        application(url)
                .run(context -> assertThat(
                                context.getBean(Locks.class).jobRecords().absence())
                        .isEmpty());

        try (Connection connection = server.connect(database);
                Statement statement = connection.createStatement()) {
            statement.execute("drop table highlander_jobs; alter database " + database + " connection limit 99");
        }
        application(url)
                .run(context -> assertThat(
                                context.getBean(Locks.class).jobRecords().absence())
                        .hasValueSatisfying(why -> assertThat(why.remedy()).contains(property)));
    }

    /** A node that may announce keeps two spare locks, which it takes with its first check. */
    @Test
    @Tag("thorough")
    void postgres_has_quiet_heartbeats_on_request() {
        assertSpareLocks(false, 2);
        assertSpareLocks(true, 0);
    }

    private void assertSpareLocks(boolean quiet, int spareLocks) {
        PostgresServer server = PostgresServer.shared(18);
        String database = server.newDatabase();

        application(server.url(database), "highlander.postgres.quiet-heartbeats=" + quiet)
                .run(context -> {
                    await().atMost(Duration.ofMinutes(2))
                            .ignoreExceptions()
                            .until(() -> context.getBean(Locks.class)
                                    .holder(Key.of("any"))
                                    .toCompletableFuture()
                                    .get()
                                    .isEmpty());
                    try (Connection admin = server.connect(database);
                            ResultSet row = admin.createStatement()
                                    .executeQuery(
                                            "select count(*) from pg_locks l join pg_database d on d.oid = l.database"
                                                    + " where datname = current_database() and locktype = 'advisory'"
                                                    + " and mode = 'ShareLock' and objsubid = 1")) {
                        row.next();
                        assertThat(row.getInt(1)).isEqualTo(spareLocks);
                    }
                });
    }

    @Test
    void synchronous_heartbeats_need_a_server_that_waits_for_a_standby() {
        PostgresServer server = PostgresServer.shared(18);

        application(server.url(server.newDatabase()), "highlander.postgres.synchronous-heartbeats=true")
                .run(context -> await().atMost(Duration.ofMinutes(2))
                        .untilAsserted(() -> assertThat(
                                        context.getBean(Locks.class).condition().problem())
                                .map(Condition.Problem::code)
                                .contains("NOT_SYNCHRONOUS")));
    }

    @Test
    void tables_warn_that_they_have_no_synchronous_heartbeats() {
        try (Log log = Log.of("dev.highlander.spring")) {
            application("jdbc:h2:mem:synchronous", "highlander.postgres.synchronous-heartbeats=true")
                    .run(context -> context.getBean(Locks.class));

            assertThat(log.all()).anyMatch(line -> line.contains("synchronous-heartbeats has no effect"));
        }
    }

    @Test
    void a_url_without_a_value_is_refused() {
        assertRefused(application(""), "highlander.url is empty", "set that variable");
        assertRefused(
                application("paper://anna:" + SECRET + "@${NO_SUCH_HOST}"), "placeholder", "environment variable");
    }

    @Test
    void a_url_that_no_provider_accepts_is_refused() {
        assertRefused(application("paper://anna:" + SECRET + "@desk"), "begin with \"paper:\"", "dependencies");
        assertRefused(application(SECRET), "has no scheme", "Change highlander.url");
    }

    @Test
    void a_mistake_in_the_url_is_refused() {
        assertRefused(application("cluster://x?secret=" + SECRET + "&quorum=most"), "quorum", "Correct highlander.url");
        assertRefused(
                application("postgres://anna:" + SECRET + "@localhost:port/books"),
                "highlander.url",
                "Correct highlander.url");
    }

    @Test
    void properties_that_contradict_the_url_are_refused() {
        String url = "jdbc:postgresql://localhost:port/books?password=" + SECRET;
        assertRefused(
                application(url, "highlander.locks=local"), "but highlander.locks is local", "Remove highlander.locks");
        assertRefused(
                application(url, "highlander.locks=jdbc"), "but highlander.locks is jdbc", "tables:jdbc:postgresql:");
        assertRefused(application(url, "highlander.postgres.url=" + url), "highlander.postgres.url", "Remove one");
        assertRefused(
                application(url, "highlander.postgres.data-source=books"),
                "highlander.postgres.data-source",
                "Remove one");
        assertRefused(
                application("cluster://x?secret=" + SECRET + "1", "highlander.cluster.secret=" + SECRET + "2"),
                "secret has two values",
                "highlander.cluster.*");
    }

    private static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static String text(String url, String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            return row.next() ? row.getString(1) : "no row";
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {}

    @ClusterSingleton(value = "jobs", catchUp = true)
    record Jobs(Ran ran) {
        @Scheduled(cron = "0 0 0 1 1 *")
        void yearly() {
            ran.tell("yearly");
        }

        @Scheduled(initialDelay = 0)
        void once() {
            ran.tell("began");
        }
    }
}
