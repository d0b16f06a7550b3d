package dev.highlander.dist;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.drills.LockPlace;
import dev.highlander.drills.RequestDrill;
import dev.highlander.drills.ServerPlace;
import dev.highlander.drills.fault.Fault;
import dev.highlander.embedded.Namespaces;
import dev.highlander.embedded.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The packaged command pauses, drains and moves, while the nodes and the command itself suffer faults. */
@EnabledOnOs(OS.LINUX)
@Tag("drills")
class RequestDrillIT {
    private static final int ROUNDS = Integer.getInteger("drills.faults", 24);

    private final long seed = Long.getLong("drills.seed", System.nanoTime() & 0xffff);

    private enum Service {
        POSTGRES,
        LEDGER,
        TABLES,
        QUORUM,
        FILES;

        private LockPlace open(Path directory) throws IOException {
            return switch (this) {
                case POSTGRES, LEDGER, TABLES -> new ServerPlace(PostgresServer.start(18));
                case QUORUM -> new PeerNetwork(true);
                case FILES -> new LockFiles(directory);
            };
        }

        private String url(LockPlace place, int node) {
            List<String> options = place.options(node);
            String last = options.get(options.size() - 1);
            return switch (this) {
                case POSTGRES, LEDGER -> last;
                case TABLES -> "tables:" + last;
                case QUORUM ->
                    "cluster://drill?quorum=2&insecure=true&bind=" + options.get(options.indexOf("--bind") + 1)
                            + "&peers=" + last;
                case FILES -> "file://" + last;
            };
        }
    }

    static Stream<Service> services() {
        String service = System.getProperty("drills.service");
        return service == null
                ? Stream.of(Service.values())
                : Stream.of(Service.valueOf(service.toUpperCase(Locale.ROOT)));
    }

    @ParameterizedTest
    @MethodSource("services")
    void all_nodes_obey_the_latest_requests_after_each_fault(Service service) throws Exception {
        assumeTrue(
                service != Service.QUORUM || Namespaces.arePermitted(),
                "network namespaces are needed: Linux, iproute2 and root");
        List<Fault> kinds = new ArrayList<>(List.of(Fault.FREEZE_NODE, Fault.SIGKILL, Fault.SIGTERM));
        if (service != Service.FILES) {
            kinds.add(Fault.SILENCE);
        }
        Path logs = Files.createTempDirectory(Files.createDirectories(Path.of("target", "drills")), "requests-")
                .toAbsolutePath();
        System.out.println("Requests on " + service + ", seed " + seed + ", logs in " + logs);
        try (Packaged packaged = Packaged.warm()) {
            LockPlace place = service.open(logs.resolve("locks"));
            RequestDrill.Setup setup = new RequestDrill.Setup(
                    packaged.command(),
                    place,
                    node -> service.url(place, node),
                    service == Service.LEDGER,
                    service != Service.POSTGRES && service != Service.QUORUM,
                    logs);
            try (RequestDrill drill = new RequestDrill(setup, seed)) {
                System.out.println(drill.run(Fault.each((ROUNDS + kinds.size() - 1) / kinds.size(), seed, kinds)));
            }
        }
    }
}
