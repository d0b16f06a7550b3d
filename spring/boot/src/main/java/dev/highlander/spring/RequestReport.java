package dev.highlander.spring;

import dev.highlander.Compliance;
import dev.highlander.Handover;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a request to other instances.
 *
 * @param outcome {@code DONE}, or why it was not done: {@code NOT_HELD}, {@code NOT_WAITING}, {@code LATE} or {@code NO_ANSWER}
 * @param nodes the instances that have answered
 * @param lasting whether instances that start later obey too. Null for a handover, which does not affect later instances
 */
public record RequestReport(
        String outcome, List<String> nodes, @Nullable Boolean lasting) {
    static RequestReport of(Handover handover) {
        return new RequestReport(handover.outcome().name(), handover.answered(), null);
    }

    static RequestReport of(Compliance compliance) {
        String outcome = !compliance.busy().isEmpty()
                ? "LATE"
                : compliance.nodes().isEmpty() && !compliance.lasting() ? "NO_ANSWER" : "DONE";
        return new RequestReport(outcome, compliance.nodes(), compliance.lasting());
    }
}
