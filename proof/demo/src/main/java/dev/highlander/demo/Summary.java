package dev.highlander.demo;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Takeover;
import dev.highlander.drills.judge.Verdict;
import java.util.Locale;
import java.util.Optional;

/** The table at the end of the demo, with a row for each fault. */
final class Summary {
    private Summary() {}

    /** {@code naive} is the result of the same faults with a plain advisory lock. */
    static String of(Verdict verdict, Optional<Verdict> naive) {
        StringBuilder text = new StringBuilder("\nResults, from the logs of all nodes:\n\n");
        text.append(row("FAULT", "THE LOOP", "TWO AT ONCE", naive.map(_ -> "TWO AT ONCE WITH A PLAIN LOCK")));
        for (Takeover each : verdict.takeovers()) {
            Fault fault = each.fault();
            text.append(row(name(fault), outcome(each), overlap(verdict, fault), naive.map(it -> overlap(it, fault))));
        }
        return text.toString();
    }

    private static String row(String fault, String loop, String overlap, Optional<String> naive) {
        return "%-22s%-26s%-14s%s"
                        .formatted(fault, loop, overlap, naive.orElse(""))
                        .stripTrailing() + "\n";
    }

    private static String name(Fault fault) {
        return switch (fault) {
            case SIGTERM -> "node shut down";
            case SIGKILL -> "node killed";
            case FREEZE_NODE -> "node frozen";
            case TERMINATE_BACKEND -> "connection closed";
            case SILENCE -> "network cut";
            case RESTART_IMMEDIATE -> "database outage";
            default -> fault.toString();
        };
    }

    private static String outcome(Takeover takeover) {
        if (!takeover.hit()) {
            return "was not running";
        } else if (takeover.took().isPresent()) {
            return "ran again after " + Narrator.seconds(takeover.took().getAsLong());
        }
        return takeover.fault().mayBeSurvived() ? "kept running" : "did not run again";
    }

    private static String overlap(Verdict verdict, Fault fault) {
        long nanos =
                verdict.overlapsAfter(fault).stream().mapToLong(Long::longValue).sum();
        return nanos == 0 ? "never" : String.format(Locale.ROOT, "for %.1f s", nanos / 1e9);
    }
}
