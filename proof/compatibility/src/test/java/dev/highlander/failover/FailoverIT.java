package dev.highlander.failover;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.drills.site.Servers;
import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MongoReplicaSet;
import dev.highlander.embedded.MongoServer;
import dev.highlander.lock.Lease;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Without any setting, an hourly job in a blocking call finishes exactly once through a failover, and no JVM is halted. */
@Tag("drills")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class FailoverIT {
    private static final List<Integer> OUTAGE_SECONDS = List.of(5, 30, 120);

    /** Each outage has jobs of its own. They are due this many minutes from now, which leaves time for the start and for earlier outages. */
    private static final List<Integer> DUE_IN_MINUTES = List.of(3, 4, 6);

    /** Within this time after an outage, a successor that ignores the reservation would have begun. */
    private static final long TAKEOVER = 3 * Lease.DEFAULT.nanos();

    private interface Outage {
        void lastUntil(long end) throws InterruptedException;
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void a_run_outlasts_a_crash_of_the_server() {
        Drills.sideBySide(Service.wanted(), service -> {
            try (LocalServer server = service.start()) {
                String url = service.url(server, server.port());
                drill(
                        service,
                        "crash",
                        url,
                        url,
                        end -> {
                            server.crash();
                            MachineClock.until(end);
                            server.startAgain();
                        },
                        () -> {});
            }
        });
    }

    /** The nodes hear nothing from the old primary, not even the end of a connection, until their runs are recorded. */
    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void a_run_outlasts_a_promotion_whose_old_primary_goes_silent() {
        Drills.sideBySide(
                Drills.chosen("drills.service", new Service[] {Service.POSTGRES, Service.TABLES}), service -> {
                    try (Servers pair = Servers.pair(18, service.urlPrefix());
                            SilentProxy one = new SilentProxy(pair.ports().get(0));
                            SilentProxy other = new SilentProxy(pair.ports().get(1))) {
                        List<SilentProxy> primaryFirst = new ArrayList<>(List.of(one, other));
                        drill(
                                service,
                                "promotion",
                                pair.url(List.of(one.port(), other.port())),
                                pair.url(pair.ports()),
                                end -> {
                                    primaryFirst.get(0).silence(true, true);
                                    MachineClock.until(end);
                                    pair.strike(Fault.PROMOTION, "", primaryFirst);
                                },
                                () -> {
                                    pair.repair(Fault.PROMOTION);
                                    primaryFirst.get(0).heal();
                                    Collections.reverse(primaryFirst);
                                });
                    }
                });
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT)
    void a_run_outlasts_the_kill_of_a_primary_of_mongodb() throws Exception {
        assumeTrue(
                System.getProperty("drills.service", "mongodb").contains("mongodb"), "-Ddrills.service names another");
        assumeTrue(MongoServer.isInstalled(), MongoServer::missing);
        try (MongoReplicaSet set = MongoReplicaSet.start(MongoReplicaSet.ELECTION_TIMEOUT);
                Deployment deployment = new Deployment("mongodb-kill", Deployment.FrontEnd.JAVA)) {
            deployment.start(set.url(), minutes().subList(0, 1));
            deployment.awaitCalls(2);
            MongoServer primary = set.awaitWhole();
            long from = MachineClock.nanos();
            primary.crash();
            set.awaitSuccessor(primary);
            long back = MachineClock.nanos();
            MachineClock.until(back + TAKEOVER);
            deployment.finish(2, set.url());
            MachineClock.until(MachineClock.nanos() + TAKEOVER);
            deployment.assertCalls(2);
            System.out.printf(Locale.ROOT, "MongoDB: the runs have outlasted %.1f s%n", (back - from) / 1e9);
        }
    }

    private static List<String> minutes() {
        LocalTime now = LocalTime.now(ZoneId.systemDefault());
        return DUE_IN_MINUTES.stream()
                .map(due -> "" + now.plusMinutes(due).getMinute())
                .toList();
    }

    private static void drill(
            Service service, String event, String urlOfNodes, String url, Outage outage, Runnable repair)
            throws Exception {
        List<Deployment.FrontEnd> frontEnds =
                service == Service.POSTGRES ? List.of(Deployment.FrontEnd.values()) : List.of(Deployment.FrontEnd.JAVA);
        List<String> minutes = minutes();
        List<Deployment> deployments = new ArrayList<>();
        try {
            for (Deployment.FrontEnd frontEnd : frontEnds) {
                deployments.add(new Deployment(service + "-" + event, frontEnd));
            }
            Drills.sideBySide(deployments, each -> each.start(urlOfNodes, minutes));
            for (int round = 0; round < OUTAGE_SECONDS.size(); round++) {
                int runs = 2 * (round + 1);
                Drills.sideBySide(deployments, each -> each.awaitCalls(runs));
                long from = MachineClock.nanos();
                outage.lastUntil(from + TimeUnit.SECONDS.toNanos(OUTAGE_SECONDS.get(round)));
                long back = MachineClock.nanos();
                MachineClock.until(back + TAKEOVER);
                Drills.sideBySide(deployments, each -> each.finish(runs, url));
                System.out.printf(
                        Locale.ROOT,
                        "%s, %s: the runs of %s have outlasted %.1f s%n",
                        service,
                        event,
                        frontEnds,
                        (back - from) / 1e9);
                repair.run();
            }
            MachineClock.until(MachineClock.nanos() + TAKEOVER);
            Drills.sideBySide(deployments, each -> each.assertCalls(2 * OUTAGE_SECONDS.size()));
        } finally {
            for (Deployment deployment : deployments) {
                deployment.close();
            }
        }
    }
}
