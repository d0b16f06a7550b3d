package dev.highlander.drills;

import dev.highlander.Highlander;
import dev.highlander.WhenStuck;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.embedded.PgBouncer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Loss;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.schema.Channels;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.postgresql.ds.PGSimpleDataSource;

/** Measures on the wire how a holder takes its keys back from Postgres. */
final class TakeBacks implements AutoCloseable {
    /** So long that no regular check is counted. */
    private static final Lease LONG_LEASE = Lease.of(Duration.ofMinutes(20));

    private static final long ROUND_TRIP = MachineClock.millis(20);
    private static final long OUTAGE = MachineClock.millis(2900);
    private static final int LOOPS = 10;

    private final PostgresServer server;
    private final String databaseOfTables;
    private final PgBouncer pooler;

    enum SetUp {
        DEFAULTS,
        LEDGER,
        DATA_SOURCE,
        RUNNING_JOB,
        MANY_KEYS,
        TABLES
    }

    private enum Outage {
        RESET,
        RESET_UNSEEN
    }

    TakeBacks(PostgresServer server, Path directory) throws IOException {
        this.server = server;
        this.databaseOfTables = server.newDatabase();
        Path users = Files.writeString(directory.resolve("users.txt"), "\"postgres\" \"" + password() + "\"\n");
        this.pooler = PgBouncer.start(
                server, "session", directory, Map.of("auth_type", "scram-sha-256", "auth_file", users.toString()));
    }

    private String password() {
        return URI.create(server.libpqUrl("postgres")).getUserInfo().split(":", 2)[1];
    }

    /** The argument is a directory for the pooler. */
    public static void main(String[] args) throws Exception {
        try (PostgresServer server = PostgresServer.start(18);
                TakeBacks bench = new TakeBacks(server, Path.of(args[0]))) {
            for (SetUp setUp : SetUp.values()) {
                System.out.printf(
                        "%s: %d round trips, and %d behind PgBouncer%n",
                        setUp, bench.roundTrips(setUp, false), bench.roundTrips(setUp, true));
            }
            for (SetUp setUp : List.of(SetUp.DEFAULTS, SetUp.LEDGER, SetUp.TABLES)) {
                for (Outage outage : Outage.values()) {
                    LongSummaryStatistics back = bench.survivors(setUp, outage);
                    System.out.printf(
                            "%s, %s of 2.9 s: %d of %d loops go on%s%n",
                            setUp,
                            outage,
                            back.getCount(),
                            LOOPS,
                            back.getCount() == 0
                                    ? ""
                                    : ", confirmed after " + back.getMin() + " to " + back.getMax() + " ms");
                }
            }
        }
    }

    /**
     * Counts the round trips of all connections, from the end of the first login until every hold is confirmed. This is the least of
     * three counts, because a node asks again if a busy server has not yet freed the locks of a client that has left.
     */
    int roundTrips(SetUp setUp, boolean isPooled) throws Exception {
        try (Holder holder = new Holder(setUp, isPooled, setUp == SetUp.TABLES ? Lease.DEFAULT : LONG_LEASE)) {
            holder.start();
            int login = isPooled ? 4 : 3; // the question for TLS, the start, and SCRAM or a plain password
            int min = Integer.MAX_VALUE;
            for (int i = 0; i < 3; i++) {
                min = Math.min(min, holder.countRoundTrips() - login);
            }
            return min;
        }
    }

    /** The trials overlap, but no two holders reconnect at once. */
    private LongSummaryStatistics survivors(SetUp setUp, Outage outage) throws Exception {
        List<FutureTask<OptionalLong>> trials = new ArrayList<>();
        for (int i = 0; i < LOOPS; i++) {
            FutureTask<OptionalLong> trial = new FutureTask<>(() -> {
                try (Holder holder = new Holder(setUp, true, Lease.DEFAULT)) {
                    holder.start();
                    return holder.outlasts(outage);
                }
            });
            trials.add(trial);
            new Thread(trial, "trial").start();
            MachineClock.until(MachineClock.nanos() + MachineClock.millis(1500));
        }
        LongSummaryStatistics survivors = new LongSummaryStatistics();
        for (FutureTask<OptionalLong> trial : trials) {
            trial.get().ifPresent(survivors);
        }
        return survivors;
    }

    private static void await(String what, BooleanSupplier isSo) throws InterruptedException {
        long end = MachineClock.nanos() + Cluster.START_LIMIT.toNanos();
        while (!isSo.getAsBoolean()) {
            if (MachineClock.nanos() > end) {
                throw new DrillException("The wait for " + what + " timed out.");
            }
            MachineClock.until(MachineClock.nanos() + MachineClock.millis(5));
        }
    }

    @Override
    public void close() {
        pooler.close();
    }

    /** A node with one task. It also claims keys directly, because their holds show each confirmed check. */
    private final class Holder implements Claimant, AutoCloseable {
        private final String name = UUID.randomUUID().toString();
        private final Namespace namespace = new Namespace(name);
        private final List<Claim> claims = new ArrayList<>();
        private final Queue<Hold> holds = new ConcurrentLinkedQueue<>();
        private final SetUp setUp;
        private final Lease lease;
        private final SilentProxy wire;
        private final Locks locks;
        private final Highlander highlander;
        private volatile boolean hasStarted;
        private volatile boolean hasStopped;

        Holder(SetUp setUp, boolean isPooled, Lease lease) {
            this.setUp = setUp;
            this.lease = lease;
            this.wire = new SilentProxy(isPooled ? pooler.port() : server.port());
            this.locks = open(wire.port(), name, lease);
            this.highlander = on(locks);
        }

        private static Highlander on(Locks locks) {
            return Highlander.with(locks).whenStuck(WhenStuck.REPORT).withoutShutdownHook();
        }

        /** Tables get another database, because a node with advisory locks reads those that it finds. */
        private Locks open(int port, String node, Lease lease) {
            String url = "jdbc:postgresql://127.0.0.1:%d/%s?user=postgres&password=%s"
                    .formatted(port, setUp == SetUp.TABLES ? databaseOfTables : "postgres", password());
            PostgresLocks.Builder builder = PostgresLocks.builder()
                    .namespace(namespace)
                    .node(Node.named(node))
                    .lease(lease);
            return switch (setUp) {
                case DEFAULTS, RUNNING_JOB, MANY_KEYS -> builder.url(url).connect();
                case LEDGER -> builder.url(url).ledger().connect();
                case TABLES -> UrlNode.service("tables:" + url).open(Node.named(node), lease);
                case DATA_SOURCE -> {
                    PGSimpleDataSource source = new PGSimpleDataSource();
                    source.setUrl(url);
                    yield builder.dataSource(source).connect();
                }
            };
        }

        void start() throws SQLException, InterruptedException {
            List<Key> keys = new ArrayList<>(List.of(Key.of(name)));
            while (keys.size() < (setUp == SetUp.MANY_KEYS ? 1000 : 2)) {
                keys.add(Key.of(name + keys.size()));
            }
            await("a session", () -> locks.condition().phase() == Condition.Phase.READY);
            spareSettle(keys);
            keys.stream().skip(1).forEach(key -> claims.add(locks.claim(key, this)));
            if (setUp == SetUp.RUNNING_JOB) {
                highlander.schedule(name, Schedule.fixedDelay(Duration.ofHours(2)), run -> work());
            } else {
                highlander.run(name, term -> work());
            }
            await("the start", () -> hasStarted && holds.size() == claims.size());
        }

        /** Sends the last words of an earlier holder. */
        private void spareSettle(List<Key> keys) throws SQLException {
            try (Connection connection = server.connect("postgres");
                    PreparedStatement statement =
                            connection.prepareStatement("select pg_notify(?, 'clean ' || unnest(?) || ' 1')")) {
                statement.setString(1, Channels.channel(namespace));
                statement.setObject(
                        2,
                        keys.stream()
                                .map(key -> LockId.of(key, namespace).wire())
                                .toArray(String[]::new));
                statement.execute();
            }
        }

        private void work() throws InterruptedException {
            hasStarted = true;
            try {
                new CountDownLatch(1).await();
            } finally {
                hasStopped = true;
            }
        }

        private long lastCheck() {
            return holds.stream().mapToLong(Hold::deadBy).min().orElseThrow() - lease.nanos();
        }

        int countRoundTrips() throws InterruptedException {
            wire.refuse();
            wire.reset(true);
            await("the outage", () -> locks.condition().phase() != Condition.Phase.READY);
            long since = locks.time().nanos();
            AtomicInteger count = new AtomicInteger();
            wire.beforeEachReply(() -> {
                count.addAndGet(lastCheck() < since ? 1 : 0);
                LockSupport.parkNanos(ROUND_TRIP);
            });
            wire.heal();
            await("a check", () -> lastCheck() >= since && locks.condition().phase() == Condition.Phase.READY);
            return count.get();
        }

        /**
         * Returns the milliseconds from the end of the outage until the holds are confirmed, or nothing if the task stops.
         *
         * <p>This is the worst case: the outage begins just before a check, and spares a standby, which takes the lock if it is free.
         */
        OptionalLong outlasts(Outage outage) throws InterruptedException {
            try (Locks other = open(server.port(), "standby", lease);
                    Highlander standby = on(other)) {
                standby.run(name, term -> new CountDownLatch(1).await());
                wire.beforeEachReply(() -> LockSupport.parkNanos(ROUND_TRIP));
                long before = lastCheck();
                await("a check", () -> lastCheck() > before);
                long begin =
                        MachineClock.nanos() + (lastCheck() - locks.time().nanos()) + lease.heartbeat() - ROUND_TRIP;
                MachineClock.until(begin);
                wire.refuse();
                wire.reset(outage == Outage.RESET);
                MachineClock.until(begin + OUTAGE);
                long healed = locks.time().nanos();
                wire.heal();
                await("a check or the stop", () -> hasStopped || lastCheck() > healed);
                long millis = (locks.time().nanos() - healed) / 1_000_000;
                MachineClock.until(begin + lease.nanos() * 7 / 10); // any stop has begun by then
                return hasStopped ? OptionalLong.empty() : OptionalLong.of(millis);
            }
        }

        @Override
        public void granted(Hold hold) {}

        @Override
        public void startable(Hold hold) {
            holds.add(hold);
        }

        @Override
        public void lost(Hold hold, Loss why) {}

        @Override
        public void close() {
            claims.forEach(Claim::withdraw);
            holds.forEach(Hold::release);
            highlander.close();
            locks.close();
            wire.close();
        }
    }
}
