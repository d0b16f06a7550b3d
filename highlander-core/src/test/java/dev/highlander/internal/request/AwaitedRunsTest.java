package dev.highlander.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Receipt;
import dev.highlander.Receipt.Outcome;
import dev.highlander.Standstill;
import dev.highlander.internal.request.StandstillMessage.Subject;
import java.util.List;
import org.junit.jupiter.api.Test;

class AwaitedRunsTest {
    private static Receipt receipt(Outcome outcome) {
        return new Receipt(outcome, "", List.of(), List.of(), List.of(), List.of(), false);
    }

    @Test
    void a_late_receipt_names_the_latest_runs_of_its_own_request() {
        Subject drained = new Subject(Standstill.Kind.NODE, "web-1");
        AwaitedRuns runs = new AwaitedRuns(drained);

        runs.hear("awaits " + drained.id() + " web-1 backup%2C+orders");
        runs.hear("awaits " + drained.id() + " web-1 backup;awaits another web-2 report");

        assertThat(runs.namedIn(receipt(Outcome.LATE)).warnings())
                .singleElement()
                .asString()
                .contains("web-1", "backup")
                .doesNotContain("orders");
        assertThat(runs.namedIn(receipt(Outcome.DONE)).warnings()).isEmpty();
    }
}
