package dev.highlander.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.dist.Packaged.Ended;
import dev.highlander.drills.CommandDrill;
import dev.highlander.drills.LockPlace;
import dev.highlander.drills.ServerPlace;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.BoundsKept;
import dev.highlander.drills.judge.CommandVerdict;
import dev.highlander.embedded.Namespaces;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Lease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The packaged command on three nodes, with each lock service and each guard. The node that runs its command is stopped,
 * killed, frozen or cut off: more than 200 times with {@code -Pdrills}. Other builds cause each fault once, and only on lock
 * files, because a busy machine can stall a guard for longer than the short lease allows.
 */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class CommandDrillIT {
    private static final boolean LONG = "long".equals(System.getProperty("highlander.drills"));
    private static final int FAULTS = Integer.getInteger("drills.faults", LONG ? 200 : 1);
    private static final Lease LEASE = Lease.of(Duration.ofSeconds(2));

    private final long seed = Long.getLong("drills.seed", System.nanoTime() & 0xffff);

    enum Service {
        POSTGRES,
        LEDGER,
        TABLES,
        CLUSTER,
        QUORUM,
        FILES;

        /** The options that a guarantee depends on. */
        private List<String> explained() {
            return switch (this) {
                case POSTGRES -> List.of("--postgres", "postgres://127.0.0.1/drill");
                case LEDGER -> List.of("--ledger", "--postgres", "postgres://127.0.0.1/drill");
                case TABLES -> List.of("--jdbc", "jdbc:postgresql://127.0.0.1/drill");
                case CLUSTER, QUORUM -> PeerNetwork.options(this == QUORUM);
                case FILES -> List.of("--local");
            };
        }

        private LockPlace open(Path directory) throws IOException {
            return switch (this) {
                case POSTGRES -> new ServerPlace(PostgresServer.start(18), "--postgres");
                case LEDGER -> new ServerPlace(PostgresServer.start(18), "--ledger", "--postgres");
                case TABLES -> new ServerPlace(PostgresServer.start(18), "--jdbc");
                case CLUSTER, QUORUM -> new PeerNetwork(this == QUORUM);
                case FILES -> new LockFiles(directory);
            };
        }

        private List<Fault> faults() {
            List<Fault> kinds = new ArrayList<>(
                    List.of(Fault.SIGTERM, Fault.SIGKILL, Fault.SIGKILL_GROUP, Fault.FREEZE_NODE, Fault.FREEZE_GROUP));
            if (this != FILES) {
                kinds.add(Fault.SILENCE);
            }
            return kinds;
        }
    }

    /** Each lock service and each guard at least once, or the ones that are asked for. */
    static Stream<Arguments> servicesAndGuards() {
        String service = System.getProperty("drills.service");
        if (service != null) {
            return Stream.of(Arguments.of(
                    Service.valueOf(service.toUpperCase(Locale.ROOT)), System.getProperty("drills.guard", "auto")));
        }
        Stream<Arguments> all = Stream.of(
                Arguments.of(Service.POSTGRES, "portable"),
                Arguments.of(Service.FILES, "cgroup"),
                Arguments.of(Service.LEDGER, "namespace --listen 127.0.0.1:0"),
                Arguments.of(Service.TABLES, "cgroup"),
                Arguments.of(Service.CLUSTER, "namespace"),
                Arguments.of(Service.QUORUM, "portable"));
        return LONG ? all : Stream.of(Arguments.of(Service.FILES, "auto"));
    }

    @ParameterizedTest
    @MethodSource("servicesAndGuards")
    void no_fault_makes_two_commands_run(Service service, String guard) throws Exception {
        assumeTrue(
                (service != Service.CLUSTER && service != Service.QUORUM) || Namespaces.arePermitted(),
                "network namespaces are needed: Linux, iproute2 and root");
        try (Packaged packaged = Packaged.warm()) {
            assumeTrue(packaged.works("perl -MTime::HiRes -e 1"), "There is no Perl for the commands");
            Path logs = Files.createTempDirectory(Files.createDirectories(Path.of("target", "drills")), "commands-")
                    .toAbsolutePath();
            List<String> options = new ArrayList<>(List.of("--guard-by"));
            options.addAll(Arrays.asList(guard.split(" ", -1)));
            assumeGuard(packaged, options.get(1));
            if (service != Service.FILES) {
                options.addAll(List.of("--lease", "2s"));
            }
            List<Fault> kinds = service.faults();
            List<Fault> faults = Fault.each((FAULTS + kinds.size() - 1) / kinds.size(), seed, kinds);
            CommandVerdict verdict;
            try (CommandDrill drill = new CommandDrill(
                    new CommandDrill.Setup(packaged.command(), service.open(logs), options, LEASE, logs), seed)) {
                drill.run(faults);
                verdict = drill.end();
            }
            BoundsKept bounds = BoundsKept.of(verdict.verdict(), promised(packaged, service, options));
            System.out.println(verdict.report(service + ", guard " + guard + ", lease 2 s, seed " + seed, bounds));

            assertThat(verdict.verdict().takeovers()).hasSameSizeAs(faults).allMatch(takeover -> takeover.hit());
            assertThat(verdict.verdict().overlaps()).as("overlaps").isEmpty();
            assertThat(verdict.verdict().stale()).as("stale lines").isEmpty();
            assertThat(verdict.verdict().outOfOrder()).as("tokens out of order").isEmpty();
        }
    }

    private static void assumeGuard(Packaged packaged, String means) throws Exception {
        Path directory = packaged.directory().resolve("locks");
        Ended trial = packaged.run(
                "run", "--local", "--directory", directory.toString(), "--guard-by", means, "--key", "k", "--", "true");
        assumeTrue(trial.status() == 0, trial.err());
    }

    /** The bounds that {@code highlander explain} prints, with the start of a command. */
    static Function<Mishap, Optional<Duration>> promised(Packaged packaged, Service service, List<String> options)
            throws Exception {
        List<String> words = new ArrayList<>(List.of("explain", "--json"));
        words.addAll(service.explained());
        words.addAll(options);
        Ended explained = packaged.run(words.toArray(String[]::new));
        assertThat(explained.status()).as(explained.err()).isZero();
        Duration start = millis(explained, "start").orElseThrow();
        return mishap ->
                millis(explained, mishap.name().toLowerCase(Locale.ROOT)).map(start::plus);
    }

    private static Optional<Duration> millis(Ended explained, String what) {
        Matcher time = Pattern.compile("\"" + what + "Millis\" : (\\d+)").matcher(explained.out());
        return time.find() ? Optional.of(Duration.ofMillis(Long.parseLong(time.group(1)))) : Optional.empty();
    }
}
