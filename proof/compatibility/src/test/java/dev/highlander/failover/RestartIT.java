package dev.highlander.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.drills.NodeProcess;
import dev.highlander.drills.judge.MachineClock;
import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MongoServer;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import dev.highlander.upgrade.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A process with default settings is killed during a run, and restarted. Prints how long after that restart the job runs again. */
@Tag("drills")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class RestartIT {
    private enum Standby {
        NONE,
        PRESENT,
        PREVIOUS
    }

    /** Many JVMs that start at once would cost the running ones their leases. */
    private static final Semaphore STARTS = new Semaphore(2, true);

    /** A lane would otherwise build the release beside the nodes of the others. */
    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    static void build() throws Exception {
        Version.previous();
    }

    /** The lock services take turns, because each has up to two JVMs for each standby. */
    @Test
    void a_restart_ends_the_wait() {
        for (Service service : Service.wanted()) {
            try (LocalServer server = service.start()) {
                drill(service.name(), service.url(server, server.port()));
            }
        }
    }

    @Test
    void a_restart_ends_the_wait_on_mongodb() {
        assumeTrue(MongoServer.isInstalled(), MongoServer::missing);
        try (LocalServer server = MongoServer.start()) {
            drill("MONGODB", server.url(server.port()));
        }
    }

    private static void drill(String service, String url) {
        Drills.sideBySide(List.of(Standby.values()), standby -> {
            try (Nodes nodes = new Nodes(service, url, standby.name().toLowerCase(Locale.ROOT))) {
                double seconds = killAndRestart(nodes, standby) / 1e9;
                System.out.printf(Locale.ROOT, "%s, standby %s: %.1f s%n", service, standby, seconds);
            }
        });
    }

    private static long killAndRestart(Nodes nodes, Standby standby) throws Exception {
        NodeProcess holder = nodes.start("holder", Version.present());
        Drills.await("the first run", () -> nodes.ran("holder"));
        if (standby != Standby.NONE) {
            nodes.start("standby", standby == Standby.PRESENT ? Version.present() : Version.previous());
            // The standby is on the same machine, so it would prove the death itself if its first read came after it.
            MachineClock.until(MachineClock.nanos() + Lease.DEFAULT.nanos());
        }

        holder.signal("KILL");
        long killed = MachineClock.nanos();
        // A standby that ignored the reservation would have started within two leases.
        MachineClock.until(killed + (standby == Standby.NONE ? 1 : 5) * Lease.DEFAULT.nanos() / 2);
        assertThat(nodes.ran("standby")).as("a run in %s", nodes.folder).isFalse();

        nodes.start("restarted", Version.present());
        long up = MachineClock.nanos();
        String next = standby == Standby.NONE ? "restarted" : "standby";
        Drills.await("the next run in " + nodes.folder, () -> nodes.ran(next));
        assertThat(MachineClock.nanos() - killed)
                .as("the wait in %s", nodes.folder)
                .isLessThan(Reservation.USUAL.toNanos());
        return MachineClock.nanos() - up;
    }

    private static final class Nodes implements AutoCloseable {
        private final String url;
        private final String namespace;
        private final Path folder;
        private final List<NodeProcess> processes = new ArrayList<>();

        Nodes(String service, String url, String standby) throws IOException {
            this.url = url;
            this.namespace = "restart-" + standby;
            this.folder = Drills.logs(namespace + "-" + service);
        }

        NodeProcess start(String name, Version version) throws Exception {
            List<String> arguments =
                    List.of(url, namespace, folder.resolve(name).toString());
            STARTS.acquire();
            try {
                NodeProcess process = Drills.start(name, folder, version.application(Application.class, arguments));
                processes.add(process);
                Drills.await("the start of " + name + " in " + folder, () -> has(name + ".ready"));
                return process;
            } finally {
                STARTS.release();
            }
        }

        boolean ran(String name) {
            return has(name + ".ran");
        }

        private boolean has(String file) {
            return Files.exists(folder.resolve(file));
        }

        @Override
        public void close() {
            processes.forEach(NodeProcess::close);
        }
    }

    /** Has one job, whose run never ends. Takes the URL, the namespace, and the path to which it appends ".ready" and ".ran". */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws IOException {
            System.setProperty("highlander.log.level", "INFO"); // the jar of the command brings its own log
            Highlander highlander =
                    Highlander.connect(LockSettings.of(arguments[0]).namespace(new Namespace(arguments[1])));
            var _ = highlander.schedule("outbox", Schedule.fixedDelay(Duration.ofSeconds(2)), run -> {
                Files.writeString(Path.of(arguments[2] + ".ran"), "");
                new CountDownLatch(1).await();
            });
            Files.createFile(Path.of(arguments[2] + ".ready"));
            System.in.readAllBytes(); // the input ends with the test
            Runtime.getRuntime().halt(0);
        }
    }
}
