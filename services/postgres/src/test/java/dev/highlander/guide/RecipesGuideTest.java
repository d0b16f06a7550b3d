package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Loss;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.HighlanderTest;
import dev.highlander.testkit.ManualTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** The programs of docs/recipes.md are classes of this package, and run on the tables of the page. */
@HighlanderTest
@Tag("slow")
class RecipesGuideTest {
    private static final Path PAGE = Path.of("../../docs/recipes.md");

    private final PGSimpleDataSource database = new PGSimpleDataSource();
    private final BlockingQueue<Term> terms = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> published = new LinkedBlockingQueue<>();
    private final List<Thread> relays = new ArrayList<>();

    @BeforeEach
    void createTables() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        database.setUrl(server.url(server.newDatabase()));
        for (String sql : blocks("sql")) {
            execute(sql);
        }
    }

    @AfterEach
    void dropDatabase() throws InterruptedException {
        stopRelays();
        PostgresServer.shared(18).dropDatabase(database.getDatabaseName());
    }

    @Test
    void the_outbox_refuses_an_older_token(Highlander highlander, FakeLocks locks, ManualTime time) throws Exception {
        Term older = nextTerm(highlander, locks, time);
        Term newer = nextTerm(highlander, locks, time);
        OutboxRelay relay = new OutboxRelay(database, (id, message) -> published.add(message));

        execute("insert into outbox (message) values ('first'), ('second')");
        var _ = run(relay, newer);
        assertThat(published.poll(2, TimeUnit.MINUTES)).isEqualTo("first");
        assertThat(published.poll(2, TimeUnit.MINUTES)).isEqualTo("second");
        stopRelays();

        execute("insert into outbox (message) values ('third')");
        assertThatThrownBy(() -> relay.run(older)).hasMessageContaining("Another node has taken over");
        assertThat(published).isEmpty();
        assertThat(count("outbox")).isEqualTo(1);
    }

    @Test
    @Tag("thorough")
    void a_frozen_step_of_the_outbox_does_not_block_the_next_node(
            Highlander highlander, FakeLocks locks, ManualTime time) throws Exception {
        Term older = nextTerm(highlander, locks, time);
        Term newer = nextTerm(highlander, locks, time);
        Connection step = database.getConnection(); // the first relay closes it
        PGSimpleDataSource ofStep = new PGSimpleDataSource() {
            @Override
            public Connection getConnection() {
                return step;
            }
        };
        execute("insert into outbox (message) values ('hello')");
        CountDownLatch frozen = new CountDownLatch(1);
        CountDownLatch resumed = new CountDownLatch(1);

        FutureTask<Void> first = run(
                new OutboxRelay(ofStep, (id, message) -> {
                    // Set only now, since on a busy machine so short a limit also ends steps that are not frozen.
                    try (Statement statement = step.createStatement()) {
                        statement.execute("set idle_in_transaction_session_timeout = '100ms'");
                    }
                    frozen.countDown();
                    resumed.await();
                }),
                older);
        assertThat(frozen.await(2, TimeUnit.MINUTES)).isTrue();
        var _ = run(new OutboxRelay(database, (id, message) -> published.add(message)), newer);
        assertThat(published.poll(2, TimeUnit.MINUTES)).isEqualTo("hello");
        resumed.countDown();

        assertThatThrownBy(() -> first.get(2, TimeUnit.MINUTES)).hasCauseInstanceOf(SQLException.class);
    }

    @Test
    void a_job_is_done_once_a_day() throws Exception {
        LocalDate day = LocalDate.of(2026, 12, 18);
        execute("insert into orders (ordered) values ('2026-12-18'), ('2026-12-18')");

        DailyTotals.runOnce(database, day);
        DailyTotals.runOnce(database, day);

        assertThat(count("totals where orders = 2")).isEqualTo(1);
        assertThat(count("totals")).isEqualTo(1);
    }

    @Test
    void any_code_can_ask_whether_a_key_runs_here(@TempDir Path directory) throws Exception {
        try (Locks locks = LocalLocks.open(directory);
                Singleton imports = Highlander.with(locks).run("imports", term -> new CountDownLatch(1).await())) {
            assertThat(imports.awaitRunning(Duration.ofMinutes(2))).isTrue();
            assertThat(Whereabouts.runsHere("imports")).isTrue();
        }
    }

    /** The term of a singleton, which then loses its key. */
    private Term nextTerm(Highlander highlander, FakeLocks locks, ManualTime time) throws InterruptedException {
        if (highlander.singletons().isEmpty()) {
            highlander.run("outbox", term -> {
                terms.add(term);
                new CountDownLatch(1).await();
            });
        } else {
            locks.lose(Key.of("outbox"), Loss.DISCONNECTED);
        }
        time.runUntil(() -> !terms.isEmpty());
        return terms.take();
    }

    private FutureTask<Void> run(OutboxRelay relay, Term term) {
        FutureTask<Void> run = new FutureTask<>(() -> {
            relay.run(term);
            return null;
        });
        Thread thread = new Thread(run, "relay " + term.token());
        relays.add(thread);
        thread.start();
        return run;
    }

    /** Waits for their end, because an interrupted relay finishes its step and may take one more message. */
    private void stopRelays() throws InterruptedException {
        relays.forEach(Thread::interrupt);
        for (Thread relay : relays) {
            relay.join();
        }
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private int count(String rows) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet count = statement.executeQuery("select count(*) from " + rows)) {
            count.next();
            return count.getInt(1);
        }
    }

    private static List<String> blocks(String language) throws Exception {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(PAGE))
                .results()
                .map(block -> block.group(1))
                .toList();
    }
}
