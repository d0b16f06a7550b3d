package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import dev.highlander.explore.Seeds;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The simulation with nodes that listen for each other: processes that are killed and frozen, connections that are reset,
 * firewalls that refuse for the living, addresses that become another machine's.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES) // of work alone, seconds; but machines are busy
@Tag("slow")
class CertificateSimulationTest {
    private static final long FIRST = Long.getLong("sim.first", 0);
    private static final long SEEDS = Long.getLong("cert.seeds", Seeds.count(600, 2_000));
    /** The seed that finds each mistake. */
    private static final Map<String, Integer> FOUND_BY = Map.of(
            "takes a refusal at an address that never answered",
            47,
            "takes the end of a connection for death",
            3,
            "takes a reset for an orderly end",
            61,
            "proves only one end of a connection",
            73,
            "takes the end of one connection for that of the other",
            2247,
            "closes a silent connection after one lease",
            2190,
            "takes the death of an earlier holder for that of the last",
            837,
            "says that it runs while it only settles",
            0,
            "takes the death of whoever was at an address for that of who is there now",
            82,
            "closes its listener before its child is down",
            12);

    private static SimOptions options(SimLifelines.Listening listening) {
        return SimOptions.real().protocol(listening);
    }

    @Test
    void never_two_run_with_certificates_either_and_some_start_by_one() {
        SimOptions options = options(CertificateMutants.REAL).announcing();
        long certificates = 0;
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            Simulation.Outcome outcome = Simulation.run(seed, options.forSeed(seed));
            if (outcome.violation() != null) {
                fail(SimShrinker.shrink(seed, options.forSeed(seed)).account());
            }
            certificates += outcome.certificates();
        }
        System.out.printf("Simulation with certificates: %d seeds, %d certificates%n", SEEDS, certificates);

        assertThat(certificates).isGreaterThan(SEEDS / 10);
    }

    /** Where what else is asked for has to fail as well, in the same second: {@link CertificateExplorationTest} has these. */
    private static final Set<String> RARE =
            Set.of("takes a refusal where it answered longer ago than a lease", "takes a reset for a refusal");

    static Stream<String> mistakes() {
        return CertificateMutants.all().keySet().stream().filter(mistake -> !RARE.contains(mistake));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void is_caught(String mistake) {
        SimMutantsTest.assertCaught(
                mistake, options(CertificateMutants.all().get(mistake)), FOUND_BY.getOrDefault(mistake, 0));
    }
}
