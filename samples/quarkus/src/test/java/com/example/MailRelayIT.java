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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;

/** Starts the packaged application twice, on a real Postgres. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class MailRelayIT {
    @Test
    void the_other_instance_takes_over_when_the_first_is_stopped_and_outlasts_a_frozen_database() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.builder()
                        .setPGStartupWait(Duration.ofMinutes(2))
                        .start();
                Instance first = new Instance("first", postgres);
                Connection connection = postgres.getPostgresDatabase().getConnection();
                Statement database = connection.createStatement()) {
            first.awaitLog("mail-relay: running here");
            first.awaitLog("report: running here");
            try (Instance second = new Instance("second", postgres)) {
                second.awaitLog("mail-relay: standing by");
                await(database, "select to_regclass('sent') is not null");
                await(database, "select count(distinct node) = 1 from sent");
                await(database, "select to_regclass('reports') is not null");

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
                await(database, "select count(distinct process) = 2 from reports");
                assertTrue(isTrue(database, "select count(*) = count(distinct tick) from reports"));

                if (!OS.WINDOWS.isCurrentOs()) {
                    freezeDuringCommit(database, second);
                }
            }
        }
    }

    /** The relay has to stop without a halt. It then needs the pool's only connection again, so that must not have leaked. */
    private static void freezeDuringCommit(Statement database, Instance holder) throws Exception {
        database.execute("""
                select pg_advisory_lock(1);
                create function hold_up() returns trigger language plpgsql
                    as 'begin perform pg_advisory_xact_lock(1); return null; end';
                create constraint trigger at_commit after insert on sent initially deferred
                    for each row execute function hold_up();
                create temp table frozen as select max(token) as token from sent
                """);
        await(database, "select count(*) > 0 from pg_locks where classid = 0 and objid = 1 and not granted");
        ProcessHandle server;
        try (ResultSet row = database.executeQuery("select pg_backend_pid()")) {
            row.next();
            server = ProcessHandle.of(row.getLong(1))
                    .flatMap(ProcessHandle::parent)
                    .orElseThrow();
        }
        holder.skipLog();
        signal("-STOP", server);
        try {
            holder.awaitLog("mail-relay: stopped");
        } finally {
            signal("-CONT", server);
        }
        database.execute("select pg_advisory_unlock(1)");
        await(database, "select max(token) > (select token from frozen) from sent");
    }

    private static void signal(String signal, ProcessHandle server) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("env", "LC_ALL=C", "kill", signal, Long.toString(server.pid())));
        server.children().forEach(child -> command.add(Long.toString(child.pid())));
        new ProcessBuilder(command).start().waitFor();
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
        private int skipped;

        Instance(String name, EmbeddedPostgres postgres) throws IOException {
            log = Path.of("target", name + ".log");
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            ProcessBuilder application = new ProcessBuilder(
                            java, "-XX:TieredStopAtLevel=1", "-jar", "target/quarkus-app/quarkus-run.jar")
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile());
            application.environment().put("QUARKUS_DATASOURCE_JDBC_URL", postgres.getJdbcUrl("postgres", "postgres"));
            application.environment().put("QUARKUS_DATASOURCE_JDBC_MAX_SIZE", "1");
            application.environment().put("REPORT_CRON", "* * * * * ?");
            process = application.start();
        }

        void skipLog() throws IOException {
            skipped = Files.readString(log).length();
        }

        void awaitLog(String line) throws IOException, InterruptedException {
            while (true) {
                boolean alive = process.isAlive();
                if (Files.readString(log).indexOf(line, skipped) >= 0) {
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
