package dev.highlander.drills;

import static dev.highlander.drills.OutageSetUp.KUBERNETES;
import static dev.highlander.drills.OutageSetUp.POSTGRES;
import static dev.highlander.drills.OutageSetUp.REDIS;
import static dev.highlander.drills.OutageSetUp.TABLES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.drills.NodeArguments.Mode;
import dev.highlander.drills.OutageDrill.Mishap;
import dev.highlander.drills.OutageDrill.Result;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Verdict;
import dev.highlander.drills.site.Site;
import dev.highlander.lock.Lease;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** A short outage of the lock service stops nothing, and no outage makes two copies run. The set-ups run side by side. */
@Tag("drills")
@Timeout(value = 2, unit = TimeUnit.HOURS)
class OutageDrillIT {
    /** The longest outage that must stop nothing, in leases. */
    private static final double LIMIT = 0.3;

    private static final int TRIALS = Integer.getInteger("drills.trials", 10);
    private static final int FAULTS = Integer.getInteger("drills.faults", 150);
    private static final Lease SHORT_LEASE = Lease.of(Duration.ofSeconds(Long.getLong("drills.lease", 4)));
    private static final Optional<Path> RELEASED =
            Optional.ofNullable(System.getProperty("drills.released")).map(Path::of);

    private final long seed = Drills.seed();

    /** Every third outage is as short as the server makes it, so that nodes meet a server that is starting. The others last to the limit. */
    @Test
    void a_task_goes_on_through_each_event() {
        sideBySide(OutageSetUp.values(), (setUp, site) -> {
            try (Cluster cluster = start(setUp, site, Mode.CAREFUL_TASK)) {
                OutageDrill drill = new OutageDrill(cluster, new Random(seed));
                SoftAssertions softly = new SoftAssertions();
                for (Fault event : setUp.events()) {
                    int stops = 0;
                    for (int trial = 1; trial <= TRIALS; trial++) {
                        stops += goesOn(drill, event, trial % 3 == 0 ? 0 : LIMIT) ? 0 : 1;
                    }
                    System.out.println(setUp + ", " + event + ": " + stops + " stops in " + TRIALS + " trials");
                    softly.assertThat(stops).as("%s, %s", setUp, event).isLessThanOrEqualTo(TRIALS / 10);
                }
                assertNeverTwo(cluster.verdict());
                softly.assertAll();
            }
        });
    }

    @Test
    void the_run_of_a_job_goes_on() {
        sideBySide(OutageSetUp.values(), (setUp, site) -> assertGoesOn(setUp, start(setUp, site, Mode.JOB)));
    }

    @Test
    void a_command_goes_on() {
        sideBySide(
                OutageSetUp.values(),
                (setUp, site) -> assertGoesOn(
                        setUp,
                        Cluster.ofCommands(site, command(setUp), Lease.DEFAULT, Drills.logs("outage-" + setUp))));
    }

    @Test
    void no_outage_makes_two_run_with_the_defaults() {
        sideBySide(
                new OutageSetUp[] {POSTGRES, TABLES, REDIS, KUBERNETES},
                (setUp, site) -> drill(
                        setUp,
                        site,
                        new Cluster.Setup(
                                UrlNode.class, Mode.CAREFUL_TASK, SHORT_LEASE, Drills.logs("outage-" + setUp))));
    }

    @Test
    void no_outage_makes_two_run_with_listeners_a_ledger_and_a_released_node() {
        assumeTrue(RELEASED.isPresent(), "-Ddrills.released does not name the jar of a release");
        sideBySide(
                new OutageSetUp[] {POSTGRES, TABLES, REDIS, KUBERNETES},
                (setUp, site) -> drill(
                        setUp,
                        site,
                        new Cluster.Setup(
                                UrlNode.class,
                                Mode.LISTENING_TASK,
                                SHORT_LEASE,
                                Drills.logs("outage-" + setUp),
                                setUp == POSTGRES,
                                RELEASED)));
    }

    /** Causes half of a set-up's faults. Their lengths lie on both sides of the moment at which the stop begins. */
    private void drill(OutageSetUp setUp, Site site, Cluster.Setup nodes) throws InterruptedException {
        int faults = FAULTS / (setUp == KUBERNETES ? 6 : 2);
        Random random = new Random(seed);
        List<Mishap> mishaps = List.of(Mishap.values());
        try (Cluster cluster = Cluster.start(site, nodes, Listener.none())) {
            OutageDrill drill = new OutageDrill(cluster, random);
            int borne = 0;
            double longest = 0;
            for (int i = 0; i < faults; i++) {
                Fault event = setUp.events().get(i % setUp.events().size());
                double leases = random.nextDouble(0.1, 0.7);
                Mishap mishap = mishaps.get(i % mishaps.size());
                if (drill.run(event, leases, mishap).wentOn()) {
                    borne++;
                    longest = mishap == Mishap.NONE ? longest : Math.max(longest, leases);
                }
            }
            cluster.awaitCalm(Cluster.START_LIMIT);
            Verdict verdict = cluster.verdict();
            System.out.printf(
                    Locale.ROOT,
                    "%s, seed %d: %d outages, %d overlaps, %d without a stop, of up to %.2f leases%n",
                    nodes.directory().getFileName(),
                    seed,
                    faults,
                    verdict.overlaps().size(),
                    borne,
                    longest);
            assertNeverTwo(verdict);
            assertThat(borne).as("outages without a stop on %s", setUp).isStrictlyBetween(0, faults);
        }
    }

    private static Program.OfCommand command(OutageSetUp setUp) {
        List<String> drivers = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(jar -> setUp == OutageSetUp.MARIADB && jar.contains("mariadb-java-client"))
                .map(jar -> "--drivers=" + Path.of(jar).getParent())
                .toList();
        return new Program.OfCommand(
                Path.of("../../highlander").toAbsolutePath().toString(), "off", drivers);
    }

    private static Cluster start(OutageSetUp setUp, Site site, Mode mode) {
        return Cluster.start(
                site,
                new Cluster.Setup(UrlNode.class, mode, Lease.DEFAULT, Drills.logs("outage-" + setUp)),
                Listener.none());
    }

    private void assertGoesOn(OutageSetUp setUp, Cluster cluster) throws InterruptedException {
        try (cluster) {
            assertThat(goesOn(
                            new OutageDrill(cluster, new Random(seed)),
                            setUp.events().get(0),
                            LIMIT))
                    .as("%s", setUp)
                    .isTrue();
            assertNeverTwo(cluster.verdict());
        }
    }

    /** A stop is right if the server itself took longer than the limit, so such a trial does not count. */
    private static boolean goesOn(OutageDrill drill, Fault event, double leases) throws InterruptedException {
        for (int attempt = 0; attempt < 5; attempt++) {
            Result result = drill.run(event, leases, Mishap.NONE);
            if (result.wentOn() || result.serverTook() <= LIMIT) {
                return result.wentOn();
            }
            System.out.printf(Locale.ROOT, "Not counted: %s took %.2f leases%n", event, result.serverTook());
        }
        throw new DrillException("This machine is too slow to finish within the limit: " + event);
    }

    private static void assertNeverTwo(Verdict verdict) {
        assertThat(verdict.overlaps()).as("overlaps").isEmpty();
        assertThat(verdict.stale()).as("stale lines").isEmpty();
        assertThat(verdict.outOfOrder()).as("tokens out of order").isEmpty();
    }

    private interface OnSite {
        void run(OutageSetUp setUp, Site site) throws InterruptedException;
    }

    private static void sideBySide(OutageSetUp[] all, OnSite work) {
        List<OutageSetUp> setUps = Stream.of(all).filter(OutageSetUp::isWanted).toList();
        assumeTrue(!setUps.isEmpty(), "-Ddrills.service names another");
        setUps.forEach(OutageSetUp::assumeInstalled);
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Executable> checks = new ArrayList<>();
            for (OutageSetUp setUp : setUps) {
                Future<?> done = threads.submit(() -> {
                    try (Site site = setUp.start()) {
                        work.run(setUp, site);
                    }
                    return null;
                });
                checks.add(done::get);
            }
            assertAll(checks);
        } finally {
            threads.shutdownNow();
        }
    }
}
