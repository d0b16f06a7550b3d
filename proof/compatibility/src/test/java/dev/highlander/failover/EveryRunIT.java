package dev.highlander.failover;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.drills.judge.MachineClock;
import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MongoServer;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Lease;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The runs of the {@link ThreeJobs} go through an outage without a halt or an overlap, whatever their period. */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.CONCURRENT)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class EveryRunIT {
    @Test
    void a_single_instance_outlasts_a_short_outage_of_postgres() throws Exception {
        drill(PostgresServer.start(18), 10, false);
    }

    @Test
    @Tag("drills")
    void two_instances_outlast_outages_of_postgres() {
        Drills.sideBySide(List.of(10, 120), seconds -> drill(PostgresServer.start(18), seconds, true));
    }

    @Test
    @Tag("drills")
    void two_instances_outlast_outages_of_mongodb() {
        assumeTrue(MongoServer.isInstalled(), MongoServer::missing);
        Drills.sideBySide(List.of(10, 120), seconds -> drill(MongoServer.start(), seconds, true));
    }

    private static void drill(LocalServer server, int seconds, boolean hasStandby) throws Exception {
        String site = server.getClass().getSimpleName() + "-" + seconds;
        try (server;
                Deployment deployment = new Deployment(site, Deployment.FrontEnd.SPRING)) {
            String url = server.url(server.port());
            deployment.startThreeJobs(url, "a");
            if (hasStandby) {
                deployment.startThreeJobs(url, "b");
            }
            deployment.awaitCalls(3);

            server.crash();
            MachineClock.until(MachineClock.nanos() + TimeUnit.SECONDS.toNanos(seconds));
            server.startAgain();
            if (hasStandby) { // by then it would have begun, if it ignored the reservations
                MachineClock.until(MachineClock.nanos() + 3 * Lease.DEFAULT.nanos());
            }

            deployment.assertCalls(3);
            deployment.finish(3, url);
            if (hasStandby) {
                deployment.awaitCalls(5); // the daily job is not due again
            }
        }
    }
}
