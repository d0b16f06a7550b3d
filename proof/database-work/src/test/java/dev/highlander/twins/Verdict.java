package dev.highlander.twins;

import dev.highlander.twins.Outcome.Harm;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares one work on this version with its two twins. */
record Verdict(Scenario scenario, Work work, Map<Twin, Outcome> outcomes, Prices prices) {
    private static final String ROW = "  %-15s %-26s %-26s %-26s %s";
    static final String HEADER = ROW.formatted("work", "plain", "released", "current", "worse by");

    boolean passes() {
        return harms().stream().allMatch(this::isListed);
    }

    private List<Harm> harms() {
        return Stream.of(Twin.PLAIN, Twin.RELEASED)
                .flatMap(twin -> outcomes.get(Twin.CURRENT).harmsBeyond(outcomes.get(twin)).stream())
                .distinct()
                .toList();
    }

    /** A halt ends all works, but the table names only the one that causes it. */
    private boolean isListed(Harm harm) {
        return harm == Harm.HALT
                ? scenario.crew().works().stream().anyMatch(cause -> prices.lists(scenario, cause, harm))
                : prices.lists(scenario, work, harm);
    }

    @Override
    public String toString() {
        String harms = harms().stream()
                .map(harm -> Names.of(harm) + (isListed(harm) ? "" : " (NOT LISTED)"))
                .collect(Collectors.joining(", "));
        return ROW.formatted(
                        Names.of(work),
                        outcomes.get(Twin.PLAIN),
                        outcomes.get(Twin.RELEASED),
                        outcomes.get(Twin.CURRENT),
                        harms)
                .stripTrailing();
    }
}
