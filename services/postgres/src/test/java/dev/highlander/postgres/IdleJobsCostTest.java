package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.lock.Node;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Counts the statements of three pairs of nodes during the same time: with one key, and twice with 1000 jobs that are not due. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
final class IdleJobsCostTest {
    private static final int JOBS = 1000;
    /** These checks of the holder span more than the five seconds after which nodes look at their jobs. */
    private static final int CHECKS = 5;

    private final List<OwnDatabase> databases = new ArrayList<>();

    private enum Load {
        ONE_KEY,
        JOBS_UNDER_ONE_KEY,
        A_KEY_FOR_EACH_JOB
    }

    @AfterEach
    void close() throws SQLException {
        for (OwnDatabase each : databases) {
            each.close();
        }
    }

    @Test
    void a_thousand_jobs_that_are_not_due_cost_no_more_statements_than_one_key() throws Exception {
        List<Counted> holders = new ArrayList<>();
        List<Counted> standbys = new ArrayList<>();
        for (Load load : Load.values()) {
            OwnDatabase database = new OwnDatabase();
            databases.add(database);
            database.openLedger();
            holders.add(new Counted(database, "holder", load));
            standbys.add(new Counted(database, "standby", load));
        }
        List<Counted> all = new ArrayList<>(holders);
        all.addAll(standbys);
        try {
            await("standbys have read the records")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> nextTicks(standbys).equals(nextTicks(holders)));
            all.forEach(node -> node.forJobs.set(0));
            all.forEach(node -> node.forKeys.set(0));
            AtomicInteger checks = new AtomicInteger();
            holders.get(0).locks.listenToChecks(check -> checks.incrementAndGet());
            await().atMost(Nodes.TIMEOUT).until(() -> checks.get() >= CHECKS);

            assertThat(all).allSatisfy(node -> assertThat(node.forJobs).hasValue(0));
            for (List<Counted> alike : List.of(holders, standbys)) {
                List<Integer> counts =
                        alike.stream().map(node -> node.forKeys.get()).toList();
                // The pause between two tries is random, and the longest is three times the shortest.
                int max = 3 * (counts.get(0) + 1);
                assertThat(counts).allSatisfy(count -> assertThat(count).isBetween(1, max));
            }
        } finally {
            standbys.forEach(Counted::close);
            holders.forEach(Counted::close);
        }
    }

    private static List<List<Optional<Instant>>> nextTicks(List<Counted> nodes) {
        return nodes.stream().map(Counted::nextTicks).toList();
    }

    /** A node with its load. The holder has written all records when the constructor returns. */
    private static final class Counted {
        final AtomicInteger forKeys = new AtomicInteger();
        final AtomicInteger forJobs = new AtomicInteger();
        final PostgresLocks locks;
        private final Highlander highlander;
        private final List<Singleton> singletons = new ArrayList<>();

        Counted(OwnDatabase database, String name, Load load) throws Exception {
            locks = database.nodes.open(PostgresLocks.builder()
                    .connections(() -> counting(
                            Connection.class,
                            database.connect(),
                            Thread.currentThread().getName().startsWith("highlander-jobs") ? forJobs : forKeys))
                    .namespace(database.nodes.namespace)
                    .node(Node.named(name))
                    .lease(Nodes.LEASE)
                    .ledger());
            highlander = Highlander.with(locks).whenStuck(WhenStuck.REPORT);
            Nodes.awaitReady(locks);
            if (load == Load.ONE_KEY) {
                singletons.add(database.nodes.start(locks, Key.of("one")));
                if (name.equals("holder")) {
                    database.nodes.awaitStart();
                }
                return;
            }
            Schedule later = Schedule.fixedRate(Duration.ofDays(1)).initialDelay(Duration.ofDays(1));
            List<JobSpec> jobs = IntStream.range(0, JOBS)
                    .mapToObj(i -> JobSpec.of("job-" + i, later, run -> {}))
                    .toList();
            if (load == Load.A_KEY_FOR_EACH_JOB) {
                jobs.forEach(job -> singletons.add(highlander.schedule(job)));
            } else {
                JobSpec[] more = jobs.subList(1, JOBS).toArray(JobSpec[]::new);
                singletons.add(highlander.start(highlander.jobs("all", jobs.get(0), more)));
            }
            await().atMost(Nodes.TIMEOUT)
                    .until(() -> database.ask("select id from highlander_jobs").size() == JOBS);
        }

        List<Optional<Instant>> nextTicks() {
            return highlander.jobs().stream().map(JobStatus::next).toList();
        }

        void close() {
            singletons.forEach(Singleton::close);
        }
    }

    private static <T> T counting(Class<T> type, Object real, AtomicInteger count) {
        return type.cast(Proxy.newProxyInstance(
                IdleJobsCostTest.class.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    if (method.getName().startsWith("execute")) {
                        count.incrementAndGet();
                    }
                    try {
                        Object made = method.invoke(real, arguments);
                        Class<?> kind = method.getReturnType();
                        return kind == Statement.class || kind == PreparedStatement.class
                                ? counting(kind, made, count)
                                : made;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
