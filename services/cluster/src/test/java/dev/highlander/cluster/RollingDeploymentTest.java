package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.internal.shared.LockScope;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs on nodes with real sockets. A tick is due during each handover, and the successor has only just joined. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class RollingDeploymentTest {
    /** A newcomer that gets no answer in time forms a cluster of its own, and without a quorum it would run the jobs too. */
    private static final Timings SLOW_JOIN = new Timings(
            Duration.ofSeconds(30),
            Duration.ofMillis(400),
            Duration.ofMillis(300),
            Duration.ofMillis(100),
            Duration.ofMillis(300),
            Duration.ofSeconds(8));

    private final String cluster = "rolling-" + UUID.randomUUID();
    private final List<Integer> ports = FreePorts.of(4);
    private final List<ClusterLocks> nodes = new ArrayList<>();
    private final List<Singleton> singletons = new ArrayList<>();
    private final List<Instant> delayTicks = new CopyOnWriteArrayList<>();
    private final List<Instant> calendarTicks = new CopyOnWriteArrayList<>();
    /** Each term has a run that waits for a permit, and so keeps the handover open. */
    private final Semaphore mayStop = new Semaphore(0);

    @AfterEach
    void closeAll() {
        mayStop.release(ports.size());
        singletons.forEach(Singleton::close);
        nodes.forEach(ClusterLocks::close);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void no_tick_is_lost_or_repeated_whether_the_coordinator_or_another_member_leaves(boolean quorum) {
        ClusterLocks holder = join(quorum);
        await(() -> nodes.get(0).members() == 1);
        join(quorum);
        Singleton running = schedule(holder);
        await(() -> !delayTicks.isEmpty() && !calendarTicks.isEmpty() && mayStop.hasQueuedThreads());

        for (int deployment = 0; deployment < 2; deployment++) {
            Singleton leaving = running;
            ClusterLocks leaver = holder;
            CompletableFuture<Void> left = CompletableFuture.runAsync(
                    () -> {
                        leaving.close();
                        leaver.close();
                    },
                    work -> new Thread(work).start());
            Instant due = awaitWaitingTick(leaving);
            ClusterLocks newcomer = join(quorum);
            Singleton coming = schedule(newcomer);
            await(() -> coming.jobs().stream().noneMatch(job -> job.history().isEmpty()));
            int delays = delayTicks.size();
            int calendars = calendarTicks.size();

            mayStop.release();
            left.join();

            await(() -> delayTicks.size() > delays && calendarTicks.size() > calendars && mayStop.hasQueuedThreads());
            assertThat(delayTicks).containsOnlyOnce(due);
            assertThat(coming.jobs())
                    .allSatisfy(job -> assertThat(job.history())
                            .filteredOn(entry ->
                                    !entry.lastTick().isBefore(calendarTicks.get(0))) // the first wait has no record
                            .noneMatch(entry -> entry.outcome() == Outcome.UNKNOWN || entry.outcome() == Outcome.LOST));
            holder = newcomer;
            running = coming;
        }

        assertThat(calendarTicks).isSorted().doesNotHaveDuplicates();
        assertThat(holder.jobRecords().absence().orElseThrow().toString()).contains("peer cluster", "Postgres");
        assertThat(running.term().flatMap(TermFence::of).orElseThrow().whyOff().isEmpty())
                .isEqualTo(quorum);
        assertThat(((LockScope.Source) holder.jobRecords()).scope())
                .contains(new LockScope("cluster " + cluster, holder.namespace()));
    }

    private static Instant awaitWaitingTick(Singleton leaving) {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(
                        () -> leaving.jobs().stream()
                                .filter(job -> job.name().equals("delay")
                                        && job.running().isEmpty())
                                .findFirst()
                                .flatMap(JobStatus::next)
                                .filter(tick -> tick.plusMillis(200).isBefore(Instant.now())),
                        Optional::isPresent)
                .orElseThrow();
    }

    private ClusterLocks join(boolean quorum) {
        ClusterBuilder builder = ClusterLocks.builder()
                .bind("127.0.0.1:" + ports.get(nodes.size()))
                .peers(ports.stream().map(port -> "127.0.0.1:" + port).toList())
                .timings(SLOW_JOIN)
                .lease(Lease.of(Duration.ofSeconds(16)))
                .node(Node.named("node-" + nodes.size()));
        nodes.add((quorum ? builder.quorum(2) : builder).join(cluster));
        return nodes.get(nodes.size() - 1);
    }

    private Singleton schedule(ClusterLocks locks) {
        Highlander highlander =
                Highlander.with(locks).whenStuck(WhenStuck.REPORT).withoutShutdownHook();
        Schedule seconds = Schedule.calendar(
                "each second",
                after -> Optional.of(after.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1)));
        singletons.add(highlander.start(highlander.jobs(
                "jobs",
                JobSpec.of("delay", Schedule.fixedDelay(Duration.ofMillis(300)), run -> delayTicks.add(run.tick())),
                JobSpec.of("calendar", seconds, run -> calendarTicks.add(run.tick())),
                JobSpec.of("slow", Schedule.oncePerTerm(), run -> mayStop.acquire()))));
        return singletons.get(singletons.size() - 1);
    }

    private static void await(Callable<Boolean> what) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(20))
                .until(what);
    }
}
