package dev.highlander.drills;

import static dev.highlander.drills.judge.MachineClock.millis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.drills.JobDrillNode.Service;
import dev.highlander.drills.JobStory.Work;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Marker;
import dev.highlander.drills.site.Site;
import dev.highlander.embedded.MongoServer;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Lease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Twenty jobs under faults and deployments. The lock services run side by side, each with a server of its own. */
@Tag("drills")
class JobDrillIT {
    private static final int FAULTS = Integer.getInteger("drills.faults", 200);
    private static final int DEPLOYMENTS = Integer.getInteger("drills.deployments", 5);
    private static final int FAULTS_PER_DEPLOYMENT = 25;
    private static final Lease LEASE = Lease.of(Duration.ofSeconds(Long.getLong("drills.lease", 2)));

    @Test
    void no_tick_begins_twice_or_is_lost_in_silence() {
        List<Service> services = Stream.of(System.getProperty("drills.service", "ledger,job_records,postgres,mariadb")
                        .toUpperCase(Locale.ROOT)
                        .split(",", -1))
                .flatMap(name ->
                        Stream.of(Service.values()).filter(each -> each.name().equals(name)))
                .toList();
        assumeTrue(!services.isEmpty(), "-Ddrills.service names another");
        assumeTrue(!services.contains(Service.MARIADB) || Make.MARIADB.isInstalled(), Make.MARIADB.missing());
        assumeTrue(!services.contains(Service.MONGODB) || MongoServer.isInstalled(), MongoServer.missing());
        long seed = Drills.seed();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Executable> checks = new ArrayList<>();
            for (Service service : services) {
                Future<List<String>> wrong = threads.submit(() -> drill(service, seed));
                checks.add(() -> assertThat(wrong.get()).as(service.name()).isEmpty());
            }
            assertAll(checks);
        } finally {
            threads.shutdownNow();
        }
    }

    private static List<String> drill(Service service, long seed) throws Exception {
        Path logs = Drills.logs("jobs-" + service.name().toLowerCase(Locale.ROOT));
        System.out.println("Jobs on " + service + ": seed " + seed + ", logs in " + logs);
        try (Site site = start(service);
                JobDrill drill = new JobDrill(service, site, LEASE, logs, seed)) {
            drill.begin();
            for (int i = 0; i < DEPLOYMENTS; i++) {
                drill.deploy();
            }
            long orderlyUntil = JobStory.now();
            drill.awaitRunOfEachJob();
            List<Fault> kinds = new ArrayList<>(JobDrill.FAULTS_OF_NODES);
            kinds.addAll(service == Service.MONGODB ? ReplicaSetSite.FAULTS : SqlSite.FAULTS);
            List<Fault> faults = Fault.each(FAULTS / kinds.size() + 1, seed, kinds);
            for (int i = 1; i <= FAULTS; i++) {
                drill.strike(faults.get(i));
                if (DEPLOYMENTS > 0 && i % FAULTS_PER_DEPLOYMENT == 0) {
                    drill.deploy();
                }
            }
            drill.finish();
            List<String> wrong = judge(drill.story, service, orderlyUntil);
            System.out.println(
                    "Jobs on " + service + ": " + figures(drill.story) + ", " + wrong.size() + " violations");
            wrong.forEach(each -> System.out.println("  " + each));
            return wrong;
        }
    }

    private static Site start(Service service) {
        return switch (service) {
            case LEDGER, JOB_RECORDS, POSTGRES -> new SqlSite(PostgresServer.start(18));
            case MARIADB -> new SqlSite(MySqlServer.start(Make.MARIADB));
            case MONGODB -> new ReplicaSetSite();
        };
    }

    private static List<String> judge(JobStory story, Service service, long orderlyUntil) {
        List<String> wrong = new ArrayList<>();
        for (DrilledJob job : DrilledJob.ALL) {
            JobVerdict verdict = new JobVerdict(story, job);
            Stream.of(
                            verdict.begunTwice(),
                            verdict.overlaps(),
                            verdict.twoHolders(),
                            verdict.missedWithoutFault(orderlyUntil),
                            service.stores() ? verdict.untrueRecords() : List.<String>of())
                    .flatMap(List::stream)
                    .forEach(each -> wrong.add(job.name() + ": " + each));
        }
        return wrong;
    }

    private static String figures(JobStory story) {
        List<Work> runs =
                DrilledJob.ALL.stream().flatMap(job -> story.runs(job).stream()).toList();
        List<Marker> strikes = story.markers.stream()
                .filter(marker -> marker.what() == Marker.What.FAULT)
                .toList();
        long hits = strikes.stream()
                .filter(strike -> runs.stream()
                        .anyMatch(run -> run.process.equals(strike.process())
                                && run.begin <= strike.at()
                                && strike.at() <= run.end + millis(50)))
                .count();
        long late = runs.stream()
                .filter(run -> run.attempt == 1 && run.begin > millis(run.tick + 1000))
                .count();
        Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);
        DrilledJob.ALL.forEach(
                job -> story.entries(job).forEach(entry -> outcomes.merge(entry.outcome(), entry.ticks(), Long::sum)));
        return strikes.size() + " faults and stops (" + hits + " during a run), " + story.terms.size() + " terms, "
                + runs.size() + " runs (" + late + " more than a second late), records " + outcomes;
    }
}
