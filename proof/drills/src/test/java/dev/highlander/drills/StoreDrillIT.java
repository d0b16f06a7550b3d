package dev.highlander.drills;

import static dev.highlander.drills.fault.Fault.CRASH;
import static dev.highlander.drills.fault.Fault.DELETE_ALL;
import static dev.highlander.drills.fault.Fault.DELETE_KEY;
import static dev.highlander.drills.fault.Fault.DELETE_RUN;
import static dev.highlander.drills.fault.Fault.EDIT_ALL;
import static dev.highlander.drills.fault.Fault.EDIT_KEY;
import static dev.highlander.drills.fault.Fault.EDIT_RUN;
import static dev.highlander.drills.fault.Fault.FLUSH;
import static dev.highlander.drills.fault.Fault.FREEZE_AND_SIGKILL;
import static dev.highlander.drills.fault.Fault.FREEZE_NODE;
import static dev.highlander.drills.fault.Fault.FREEZE_SHORT;
import static dev.highlander.drills.fault.Fault.OLD_DUMP;
import static dev.highlander.drills.fault.Fault.SIGKILL;
import static dev.highlander.drills.fault.Fault.SIGTERM;
import static dev.highlander.drills.fault.Fault.SILENCE;
import static dev.highlander.drills.fault.Fault.SILENCE_FROM_SERVER;
import static dev.highlander.drills.fault.Fault.SILENCE_TO_SERVER;
import static dev.highlander.drills.fault.Fault.SPLIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.drills.NodeArguments.Mode;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Report;
import dev.highlander.drills.judge.Verdict;
import dev.highlander.drills.site.KubernetesSite;
import dev.highlander.drills.site.RedisSite;
import dev.highlander.drills.site.SentinelSite;
import dev.highlander.drills.site.Site;
import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.RedisServer;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The faults of {@link DrillIT} on Kubernetes and Redis, and the loss of their records. The set-ups run side by side. */
@Tag("drills")
class StoreDrillIT {
    private static final int FAULTS = Integer.getInteger("drills.faults", 150);
    private static final boolean CERTIFICATES = Boolean.getBoolean("drills.certificates");
    private static final Optional<Path> RELEASED =
            Optional.ofNullable(System.getProperty("drills.released")).map(Path::of);

    private static final List<Fault> OF_NODES = List.of(
            SIGTERM,
            SIGKILL,
            FREEZE_AND_SIGKILL,
            FREEZE_NODE,
            FREEZE_SHORT,
            SILENCE,
            SILENCE_TO_SERVER,
            SILENCE_FROM_SERVER);

    private enum SetUp {
        KUBERNETES,
        REDIS,
        SENTINEL;

        Site start() {
            return switch (this) {
                case KUBERNETES -> new KubernetesSite(KubernetesServer.VERBS);
                case REDIS -> new RedisSite();
                case SENTINEL -> new SentinelSite();
            };
        }

        /** A round has these seven faults, and the eight of nodes. */
        List<Fault> faults() {
            return switch (this) {
                case KUBERNETES -> List.of(DELETE_KEY, DELETE_RUN, DELETE_ALL, EDIT_KEY, EDIT_RUN, EDIT_ALL, CRASH);
                case REDIS -> List.of(FLUSH, FLUSH, FLUSH, OLD_DUMP, OLD_DUMP, OLD_DUMP, OLD_DUMP);
                case SENTINEL -> List.of(SPLIT, SPLIT, CRASH, FLUSH, FLUSH, SIGTERM, SIGTERM);
            };
        }

        /** A busy API server needs longer for its answers. */
        Lease lease() {
            return Lease.of(Duration.ofSeconds(Long.getLong("drills.lease", this == KUBERNETES ? 4 : 2)));
        }

        void assumeInstalled() {
            if (this == KUBERNETES) {
                Optional<String> missing = KubernetesServer.missing();
                assumeTrue(missing.isEmpty(), missing::get);
            } else {
                assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
            }
        }

        boolean isWanted() {
            return List.of(System.getProperty("drills.service", toString()).split(",", -1))
                    .contains(toString());
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final long seed = Drills.seed();

    @Test
    void no_fault_makes_two_run_and_the_key_runs_again_after_each() {
        List<SetUp> setUps = Stream.of(SetUp.values()).filter(SetUp::isWanted).toList();
        assumeTrue(!setUps.isEmpty(), "-Ddrills.service names another");
        setUps.forEach(SetUp::assumeInstalled);
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Executable> checks = new ArrayList<>();
            for (SetUp setUp : setUps) {
                List<Fault> round = new ArrayList<>(OF_NODES);
                round.addAll(setUp.faults());
                List<Fault> faults = Fault.each((FAULTS + round.size() - 1) / round.size(), seed, round);
                Future<Verdict> verdict =
                        threads.submit(() -> run(setUp.toString(), setUp.start(), setUp.lease(), faults));
                checks.add(() -> Drills.assertNeverTwo(verdict.get(), faults));
                if (CERTIFICATES) {
                    checks.add(() -> assertMostKillsAreCertified(verdict.get(), setUp.lease()));
                }
            }
            assertAll(checks);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Without a certificate, no takeover comes within a lease. A kill may meet an unread challenge, and then proves nothing. */
    private static void assertMostKillsAreCertified(Verdict verdict, Lease lease) {
        List<Long> times = verdict.takeovers().stream()
                .filter(takeover -> takeover.fault() == SIGKILL)
                .map(takeover -> takeover.took().orElseThrow())
                .toList();
        assertThat(times)
                .as("takeovers after a kill that did not wait")
                .filteredOn(took -> took < lease.nanos())
                .hasSizeGreaterThan(times.size() / 2);
    }

    /** Shows that the drill can fail: here {@code WAIT} only returns a high number, so nodes wait for no replica. */
    @Test
    void the_judge_sees_two_copies_when_a_split_meets_nodes_that_wait_for_no_majority() throws InterruptedException {
        assumeTrue(SetUp.SENTINEL.isWanted(), "-Ddrills.service names another");
        SetUp.SENTINEL.assumeInstalled();

        // A holder that loses its connection during a split finds no Sentinel, and stops. On a busy machine that may
        // hide one overlap.
        List<Fault> faults = List.of(SPLIT, SPLIT, SPLIT);
        Site site = new SentinelSite("rename-command WAIT \"\"", "rename-command INCRBY WAIT");

        Verdict verdict = run("no-majority", site, SetUp.SENTINEL.lease(), faults);

        assertThat(verdict.overlapsAfter(SPLIT)).isNotEmpty();
    }

    /** A second application, whose lease is ten times as long. */
    private static Highlander neighbour(Site site, Lease lease) {
        return Highlander.connect(LockSettings.of(site.url(site.ports()))
                        .namespace(new Namespace("neighbour"))
                        .lease(Lease.of(lease.length().multipliedBy(10))))
                .withoutShutdownHook();
    }

    /** Each fault waits until one copy runs, and so does the end of the drill. */
    private Verdict run(String title, Site site, Lease lease, List<Fault> faults) throws InterruptedException {
        Path logs = Drills.logs(title);
        Cluster.Setup setup = new Cluster.Setup(
                UrlNode.class, CERTIFICATES ? Mode.LISTENING_TASK : Mode.CAREFUL_TASK, lease, logs, false, RELEASED);
        System.out.println("Faults on " + title + ": seed " + seed + ", logs in " + logs);
        try (site;
                Highlander neighbour = neighbour(site, lease);
                Cluster cluster = Cluster.start(site, setup, Listener.none())) {
            // A site strikes the key whose name comes first.
            var _ = neighbour.run("zz-neighbour", term -> new CountDownLatch(1).await());
            try {
                Drill.on(cluster, seed)
                        .afterCalmOf(CERTIFICATES ? lease.heartbeat() : 0)
                        .run(faults);
            } finally { // a drill that got stuck still shows whether two ran
                String heading = title + ", lease " + lease.length().toSeconds() + " s, seed " + seed;
                System.out.println(Report.of(heading, cluster.verdict()));
            }
            return cluster.verdict();
        }
    }
}
