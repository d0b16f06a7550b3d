package dev.highlander.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.Ports;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.JdbcSchema;
import dev.highlander.jdbc.internal.connection.UrlConnector;
import dev.highlander.jdbc.internal.sql.TableDirectory;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The tables of {@link JdbcLocks}: their definitions for each database, and the rows that nodes write. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class PromisedTablesTest {
    private static final Promises ROWS = Promises.in("sql-rows.txt");
    private static final Pattern TABLE = Pattern.compile("(?s)create table (\\w+) \\((.*)\\)(.*)");
    private static final String RUN = "00112233-4455-6677-8899-aabbccddeeff";
    private static final Key KEY = Key.of("caf\u00e9 relay");
    private static final Lease LEASE = Lease.of(Duration.ofSeconds(2));

    @Test
    void each_database_keeps_its_tables() throws Exception {
        List<String> lines = new ArrayList<>();
        for (String database : JdbcSchema.databases()) {
            String schema = JdbcSchema.sql(database) + JdbcSchema.jobOutput(database);
            for (String statement : schema.replaceAll("--.*", "").split(";", -1)) {
                describe(statement.strip()).forEach(line -> lines.add(database + " " + line));
            }
        }
        Promises.in("sql-tables.txt").areExactly(lines);
    }

    /** A table also gets a line with its required columns: earlier nodes could not insert into a table with one more. */
    private static List<String> describe(String statement) {
        Matcher table = TABLE.matcher(statement);
        if (!table.matches()) {
            return statement.isEmpty() ? List.of() : List.of(statement.replaceAll("\\s+", " "));
        }
        List<String> lines = new ArrayList<>(List.of(table.group(1) + table.group(3)));
        SortedSet<String> required = new TreeSet<>();
        for (String part : table.group(2).strip().split(",\\s*\n\\s*", -1)) {
            lines.add(table.group(1) + " " + part);
            if (part.contains("not null") && !part.contains("default")) {
                required.add(part.substring(0, part.indexOf(' ')));
            }
        }
        lines.add(table.group(1) + " needs " + String.join(", ", required));
        return lines;
    }

    @Test
    void earlier_nodes_read_the_rows_of_this_version() throws Exception {
        SortedSet<String> lines = new TreeSet<>();
        try (Database database = withTables();
                JdbcLocks locks = connect(database);
                Hints hints = new Hints(locks)) {
            hints.keepNotes();
            Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
            try (Singleton relay =
                    highlander.start(KEY, highlander.task("relay", term -> new CountDownLatch(1).await()))) {
                Optional<Term> term;
                do {
                    relay.awaitRunning(Duration.ofMinutes(2));
                    term = relay.term();
                    hints.send(Hints.TEXT);
                    lines.clear();
                    lines.addAll(database.rows("highlander_message", Map.of("sender", RUN, "number_sent", "7")));
                    lines.removeIf(row -> !row.contains(Hints.TEXT));
                    lines.addAll(database.rows("highlander_node", Map.of("run_id", RUN, "beat", "7", "freed", "0")));
                    lines.addAll(database.rows("highlander_key", Map.of("holder", RUN, "token", "7")));
                } while (lines.size() < 3
                        || term.filter(Term::isHeld).isEmpty()); // a pause of the machine can cost the node its rows
                lines.addAll(database.rows("highlander_server", Map.of("settled", "20261218050000000001")));
                database.rows("highlander_note", Map.of()).forEach(row -> lines.add(Hints.withFixedTime(row)));
            }
        }
        ROWS.areExactly(lines);
    }

    @Test
    void this_version_reads_the_rows_of_earlier_nodes() throws Exception {
        try (Database database = withTables()) {
            database.execute("delete from highlander_server");
            for (String table : List.of("server", "node", "key", "note")) {
                database.restore(ROWS, "highlander_" + table);
            }

            assertThat(new TableDirectory(new UrlConnector(database.url(), new Properties()), null, false)
                            .of(Namespace.DEFAULT)
                            .glance())
                    .extracting(
                            KeyDirectory.Entry::key,
                            held -> held.holder().orElseThrow().node())
                    .containsExactly(tuple(KEY, "node-\u00e4"));
            try (JdbcLocks locks = connect(database);
                    Hints hints = new Hints(locks)) {
                Hints.assertNotesAreRead(locks);

                database.restore(ROWS, "highlander_message");

                hints.assertTextArrives();
            }
        }
    }

    @Test
    void earlier_nodes_find_where_the_holder_listens() throws Exception {
        try (Database database = withTables();
                JdbcLocks locks = JdbcLocks.builder()
                        .url(database.url())
                        .lease(LEASE)
                        .listen("127.0.0.1:" + Ports.take())
                        .connect();
                Highlander highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT)) {
            highlander.start(KEY, highlander.task("relay", term -> new CountDownLatch(1).await()));

            List<String> rows = Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .dontCatchUncaughtExceptions()
                    .until(
                            () -> database.rows("highlander_announcement", Map.of("holder", RUN, "token", "7")),
                            all -> !all.isEmpty());

            Promises.in("sql-announcements.txt")
                    .areExactly(List.of(rows.get(0).replaceFirst("'[0-9a-f]{32}(\\W.*):\\d+", "'PROCESS$1:PORT")));
        }
    }

    private static Database withTables() throws Exception {
        Database database = new Database();
        database.execute(JdbcSchema.sql("postgresql", LEASE));
        return database;
    }

    private static JdbcLocks connect(Database database) {
        return JdbcLocks.builder()
                .url(database.url())
                .node(Node.named("node-\u00e4"))
                .lease(LEASE)
                .connect();
    }
}
