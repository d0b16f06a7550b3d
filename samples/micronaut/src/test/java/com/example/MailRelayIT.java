package com.example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Starts the packaged application twice, on a real Postgres. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class MailRelayIT {
    @Test
    void the_other_instance_takes_over_when_the_first_is_stopped() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.builder()
                        .setPGStartupWait(Duration.ofMinutes(2))
                        .start();
                Instance first = new Instance("first", postgres);
                Connection connection = postgres.getPostgresDatabase().getConnection();
                Statement database = connection.createStatement()) {
            first.awaitLog("mail-relay: starting");
            try (Instance second = new Instance("second", postgres)) {
                second.awaitLog("mail-relay: standing by");
                first.awaitLog("mail-relay: running here");
                await(database, "select to_regclass('sent') is not null");
                await(database, "select count(distinct node) = 1 from sent");

                // The first instance is told to stop while it sends a mail. It ends after that mail.
                connection.setAutoCommit(false);
                database.execute("lock table sent in exclusive mode");
                database.execute("create temp table earlier as select count(*) as mails from sent");
                await(database, "select count(*) = 1 from pg_locks where relation = 'sent'::regclass and not granted");
                first.process.destroy();
                first.awaitLog("mail-relay: stopping");
                connection.commit();
                connection.setAutoCommit(true);

                first.process.waitFor();
                assertTrue(isTrue(database, """
                        select count(*) > (select mails from earlier)
                        from sent where token = (select min(token) from sent)
                        """));
                second.awaitLog("mail-relay: running here");
                await(database, "select count(distinct node) = 2 from sent");
            }
        }
    }

    private static void await(Statement database, String condition) throws SQLException, InterruptedException {
        while (!isTrue(database, condition)) {
            Thread.sleep(20);
        }
    }

    private static boolean isTrue(Statement database, String condition) throws SQLException {
        try (ResultSet row = database.executeQuery(condition)) {
            return row.next() && row.getBoolean(1);
        }
    }

    private static class Instance implements AutoCloseable {
        private final Path log;
        private final Process process;

        Instance(String name, EmbeddedPostgres postgres) throws IOException {
            log = Path.of("target", name + ".log");
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            ProcessBuilder application = new ProcessBuilder(
                            java, "-XX:TieredStopAtLevel=1", "-jar", "target/mail-relay-1.0-SNAPSHOT.jar")
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile());
            application.environment().put("DATASOURCES_DEFAULT_URL", postgres.getJdbcUrl("postgres", "postgres"));
            application.environment().put("DATASOURCES_DEFAULT_MAXIMUM_POOL_SIZE", "1");
            application.environment().put("MICRONAUT_SERVER_PORT", "-1");
            process = application.start();
        }

        void awaitLog(String line) throws IOException, InterruptedException {
            while (true) {
                boolean alive = process.isAlive();
                if (Files.readString(log).contains(line)) {
                    return;
                }
                assertTrue(alive, () -> "ended, see " + log);
                Thread.sleep(20);
            }
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}
