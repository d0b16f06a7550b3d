package dev.highlander.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.WhenStuck;
import dev.highlander.drills.NodeProcess;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MongoServer;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.upgrade.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A component is cut off, and takes longer to stop than its successor takes to settle. That successor is a node of the previous release. */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
@Execution(ExecutionMode.CONCURRENT)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class OutageGraceIT {
    private static Version released;

    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    static void build() throws Exception {
        released = Version.previous();
    }

    @Test
    void the_successor_waits_for_the_stop() {
        Drills.sideBySide(Service.wanted(), service -> {
            try (LocalServer server = service.start()) {
                cutOff(service.name(), server, port -> service.url(server, port));
            }
        });
    }

    @Test
    void the_successor_waits_for_the_stop_on_mongodb() throws Exception {
        assumeTrue(MongoServer.isInstalled(), MongoServer::missing);
        try (LocalServer server = MongoServer.start()) {
            cutOff("MONGODB", server, server::url);
        }
    }

    private static void cutOff(String service, LocalServer server, IntFunction<String> url) throws Exception {
        Path folder = Drills.logs("outage-grace-" + service);
        CountDownLatch workEnds = new CountDownLatch(1);
        ProcessBuilder program =
                released.application(Standby.class, List.of(url.apply(server.port()), folder.toString()));
        try (SilentProxy wire = new SilentProxy(server.port());
                Highlander node = Highlander.connect(url.apply(wire.port())).whenStuck(WhenStuck.REPORT)) {
            Singleton holder = node.start(
                    ChildSpec.component("orders", () -> {}, workEnds::await).outageGrace(Duration.ofMinutes(3)));
            Drills.await("the reservation on " + service, () -> NodeHealth.reservationOf(holder) == Kind.RESERVED);
            try (NodeProcess standby = Drills.start("standby", folder, program)) {
                OutlastDrill.reset(wire);

                Drills.await(
                        "the end of the settle in " + folder,
                        () -> Files.exists(folder.resolve("waits"))
                                || Files.exists(folder.resolve("ran"))
                                || !standby.isAlive());

                assertThat(folder.resolve("ran")).doesNotExist();
                assertThat(holder.state()).as(service).isEqualTo(State.STOPPING);
                assertThat(holder.term().orElseThrow().isHeld()).isFalse();
                holder.stepDown(Duration.ofHours(1));
                workEnds.countDown();
                wire.heal();
                Drills.await("the successor in " + folder, () -> Files.exists(folder.resolve("ran")));
            }
        }
    }

    /** Takes the URL, and the folder for its files "waits" and "ran". */
    static final class Standby {
        private Standby() {}

        public static void main(String[] arguments) throws IOException {
            System.setProperty("highlander.log.level", "INFO"); // the jar of the command brings its own log
            Singleton singleton = Highlander.connect(arguments[0]).run("orders", term -> {
                Files.writeString(Path.of(arguments[1], "ran"), "");
                new CountDownLatch(1).await();
            });
            var _ = Executors.newSingleThreadExecutor().submit(() -> {
                while (singleton.settling().orElse(Duration.ZERO).toMinutes() == 0) {
                    LockSupport.parkNanos(200_000_000);
                }
                return Files.createFile(Path.of(arguments[1], "waits"));
            });
            System.in.readAllBytes(); // the input ends with the test
            Runtime.getRuntime().halt(0);
        }
    }
}
