package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.lock.Subscription;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.schema.Channels;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** Some nodes in this JVM, on a real server and in a namespace of their own, and children that tell when they run. */
public final class Nodes implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** Long enough for a busy machine: a reply may take 2.4 s. A settle takes 10 s. */
    public static final Lease LEASE = Lease.of(Duration.ofSeconds(8));
    /** For tests that wait for several settles, and that also pass if a session ends by itself. */
    public static final Lease SHORT_LEASE = Lease.of(Duration.ofSeconds(2));

    public final PostgresServer server;
    public final Namespace namespace = new Namespace("test-" + UUID.randomUUID());
    private final BlockingQueue<Running> started = new LinkedBlockingQueue<>();
    private final List<Singleton> singletons = new ArrayList<>();
    private final List<PostgresLocks> locks = new ArrayList<>();

    public Nodes() {
        this(PostgresServer.shared(18));
    }

    public Nodes(PostgresServer server) {
        this.server = server;
    }

    /** A child that runs. */
    public record Running(Term term, CountDownLatch ended) {
        public void awaitEnd() throws InterruptedException {
            assertThat(ended.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("child of %s ended", term.node())
                    .isTrue();
        }

        boolean isRunning() {
            return ended.getCount() > 0;
        }
    }

    public PostgresLocks.Builder builder(String node) {
        return PostgresLocks.builder()
                .url(server.url())
                .namespace(namespace)
                .node(Node.named(node))
                .lease(LEASE);
    }

    public PostgresLocks open(PostgresLocks.Builder builder) {
        PostgresLocks opened = builder.connect();
        locks.add(opened);
        return opened;
    }

    /** What was opened last. */
    PostgresLocks opened() {
        return locks.get(locks.size() - 1);
    }

    public PostgresLocks open(String node) {
        return open(builder(node));
    }

    /** Opens a node with a short lease, whose terms end with its session. */
    PostgresLocks openShort(String node) {
        return open(builder(node).lease(SHORT_LEASE).stopOnOutage());
    }

    /** For a problem that passes by itself: call this before you cause it. */
    public static CompletableFuture<Problem> nextProblem(PostgresLocks locks) {
        CompletableFuture<Problem> next = new CompletableFuture<>();
        locks.listen(condition -> condition.problem().ifPresent(next::complete));
        return next;
    }

    public Singleton start(PostgresLocks on, Key key) {
        return start(on, key, () -> {});
    }

    /** Starts a key that nobody has run, and spares it the first settle by the message that an earlier holder would send. */
    public Singleton startFirst(PostgresLocks on, Key key) throws Exception {
        awaitReady(on);
        execute("notify " + Channels.channel(namespace) + ", 'clean "
                + LockId.of(key, namespace).wire() + " 1'");
        return start(on, key);
    }

    /** {@code atEnd} runs when the child was told to stop, before it ends. */
    Singleton start(PostgresLocks on, Key key, Runnable atEnd) {
        // The children here do end when interrupted, and a halt would end all tests.
        Highlander highlander = Highlander.with(on).whenStuck(WhenStuck.REPORT);
        Singleton singleton = highlander.start(key, highlander.task(key.toString(), term -> {
            Running running = new Running(term, new CountDownLatch(1));
            started.add(running);
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                atEnd.run();
                throw e;
            } finally {
                running.ended.countDown();
            }
        }));
        singletons.add(singleton);
        return singleton;
    }

    public Running awaitStart() throws InterruptedException {
        Running next = started.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).as("a child was started").isNotNull();
        return next;
    }

    /** Skips starts on other nodes: a short lease ends early on a busy machine, and its child is started again. */
    Running awaitStartOn(String node) throws InterruptedException {
        Running next = awaitStart();
        while (!next.term().node().equals(node)) {
            next = awaitStart();
        }
        return next;
    }

    boolean nobodyElseStarted() {
        return started.isEmpty();
    }

    static Condition await(PostgresLocks on, Predicate<Condition> wanted) throws Exception {
        CompletableFuture<Condition> seen = new CompletableFuture<>();
        Subscription subscription = on.listen(condition -> {
            if (wanted.test(condition)) {
                seen.complete(condition);
            }
        });
        try {
            Condition now = on.condition();
            return wanted.test(now) ? now : seen.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError("Node " + on.node().name() + " is still in the condition " + on.condition(), e);
        } finally {
            subscription.close();
        }
    }

    public static void awaitReady(PostgresLocks on) throws Exception {
        Condition _ = await(on, condition -> condition.phase() == Condition.Phase.READY);
    }

    static Condition.Problem awaitProblem(PostgresLocks on) throws Exception {
        return await(on, condition -> condition.problem().isPresent()).problem().orElseThrow();
    }

    /** What somebody has to put right; on a busy machine a first attempt may fail for lack of time. */
    public static Condition.Problem awaitRefusal(PostgresLocks on) throws Exception {
        return await(on, condition -> condition.phase() == Condition.Phase.REFUSED)
                .problem()
                .orElseThrow();
    }

    /** The first column of the first row, as an administrator. */
    String ask(String sql) throws SQLException {
        try (Connection admin = server.connect("postgres");
                Statement statement = admin.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? row.getString(1) : "";
        }
    }

    public void execute(String sql) throws SQLException {
        try (Connection admin = server.connect("postgres");
                Statement statement = admin.createStatement()) {
            statement.execute(sql);
        }
    }

    /** By a name that no other test uses: it may run at the same time, on the same server. */
    void terminate(String node) throws SQLException {
        String _ = ask("select count(pg_terminate_backend(pid)) from pg_stat_activity where application_name = '" + node
                + "'");
    }

    /** As if the processes of all nodes so far had ended in order. */
    public void closeLocks() {
        locks.forEach(PostgresLocks::close);
    }

    @Override
    public void close() {
        singletons.forEach(Singleton::close);
        locks.forEach(PostgresLocks::close);
        singletons.clear();
        locks.clear();
    }
}
