package dev.highlander.postgres.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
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
class CertificateSimulationTest {
    private static final boolean LONG = "long".equals(System.getProperty("highlander.drills"));
    private static final long FIRST = Long.getLong("sim.first", 0);
    private static final long SEEDS = Long.getLong("cert.seeds", 200);
    private static final int MUTANT_SEEDS = 2_000;

    private static SimOptions options(SimLifelines.Listening listening) {
        return SimOptions.real().protocol(listening);
    }

    @Test
    void never_two_run_with_certificates_either_and_some_start_by_one() {
        neverTwo(FIRST, SEEDS);
    }

    @Test
    @Tag("thorough")
    void nor_with_more_seeds() {
        neverTwo(FIRST + SEEDS, (LONG ? 9 : 2) * SEEDS);
    }

    private static void neverTwo(long first, long seeds) {
        SimOptions options = options(CertificateMutants.REAL).announcing();
        long certificates = 0;
        for (long seed = first; seed < first + seeds; seed++) {
            Simulation.Outcome outcome = Simulation.run(seed, options);
            if (outcome.violation() != null) {
                fail(SimShrinker.shrink(seed, options).account());
            }
            certificates += outcome.certificates();
        }
        System.out.printf("Simulation with certificates: %d seeds, %d certificates%n", seeds, certificates);

        assertThat(certificates).isGreaterThan(seeds / 10);
    }

    /** Where what else is asked for has to fail as well, in the same second: {@link CertificateExplorationTest} has these. */
    private static final Set<String> RARE =
            Set.of("takes a refusal where it answered longer ago than a lease", "takes a reset for a refusal");

    static Stream<String> mistakes() {
        return CertificateMutants.all().keySet().stream().filter(mistake -> !RARE.contains(mistake));
    }

    @ParameterizedTest
    @Tag("thorough")
    @MethodSource("mistakes")
    void is_caught(String mistake) {
        SimOptions options = options(CertificateMutants.all().get(mistake));
        long found = LongStream.range(0, MUTANT_SEEDS)
                .filter(seed -> Simulation.run(seed, options).violation() != null)
                .findFirst()
                .orElse(-1);
        System.out.printf("Certificates, a node that %s: found with seed %d%n", mistake, found);

        assertThat(found)
                .as("a node that %s, within %d seeds", mistake, MUTANT_SEEDS)
                .isNotNegative();
    }
}
