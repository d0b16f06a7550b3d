package dev.highlander.billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.billing.BillingDrill.Fault;
import dev.highlander.billing.BillingDrill.Outcome;
import dev.highlander.billing.BillingDrill.Recovery;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Judges a failover by the application's rows. {@code proof/drills/README.md} has the options. */
@Tag("drills")
class BillingDrillTest {
    @Test
    void with_the_fence_no_order_is_billed_twice_and_no_successor_is_blocked() throws IOException {
        assertThat(drill(Contender.FENCED)).allSatisfy(outcome -> {
            assertThat(outcome.doubleCharges()).isZero();
            assertThat(outcome.recoveries()).noneMatch(Recovery::isBlocked);
            assertThat(outcome.nightlyMillis().orElseThrow()).isLessThan(2000);
        });
    }

    @Test
    void without_the_fence_both_happen() throws IOException {
        assertBothHarms(drill(Contender.UNFENCED));
    }

    @Test
    void with_shedlock_both_happen() throws IOException {
        assertBothHarms(drill(Contender.SHEDLOCK));
    }

    private static void assertBothHarms(List<Outcome> outcomes) {
        assertThat(outcomes).anyMatch(outcome -> outcome.doubleCharges() > 0);
        assertThat(outcomes)
                .filteredOn(outcome -> outcome.fault() == Fault.DEAD_MACHINE)
                .flatMap(Outcome::recoveries)
                .anyMatch(Recovery::isBlocked);
    }

    private static List<Outcome> drill(Contender contender) throws IOException {
        String names = System.getProperty("drills.contenders", contender.name()).toUpperCase(Locale.ROOT);
        List<Contender> chosen =
                Arrays.stream(names.split(",", -1)).map(Contender::valueOf).toList();
        assumeTrue(chosen.contains(contender), "drills.contenders leaves it out");
        try (BillingDrill drill = new BillingDrill(contender)) {
            return drill.run(Math.max(Fault.values().length, Integer.getInteger("drills.faults", 0)));
        }
    }
}
