package dev.highlander.cli.run;

import dev.highlander.cli.log.Narrator;
import dev.highlander.internal.shared.LoggedCauses;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports each problem of the lock service once, and reports its end. */
final class ConditionNarrator {
    private static final String USABLE = "the lock service can be used again";

    private final Narrator narrator;
    private final LoggedCauses causes = new LoggedCauses();
    private boolean troubled;
    private boolean wasUnusable;
    private @Nullable Problem problem;
    private List<Problem> warnings = List.of();

    ConditionNarrator(Narrator narrator) {
        this.narrator = narrator;
    }

    synchronized void condition(Condition condition) {
        Problem present = condition.problem().orElse(null);
        wasUnusable |= present != null && condition.phase() != Condition.Phase.READY;
        if (present != null) {
            if (causes.isNew(present, problem != null && problem.code().equals(present.code()))) {
                boolean isFirstWait = condition.phase() != Condition.Phase.READY && condition.isReached();
                troubled |= !isFirstWait;
                narrator.warnOrInfo(!isFirstWait, present.toString(), Map.of("code", present.code()));
            }
            problem = present;
        } else if (condition.phase() == Condition.Phase.READY && problem != null) {
            String end = wasUnusable ? USABLE : "the problem " + problem.code() + " is over";
            if (troubled) {
                narrator.log("INFO", end, Map.of());
            } else {
                narrator.info(end);
            }
            troubled = false;
            wasUnusable = false;
            problem = null;
        }
    }

    /** Reports the problems that the lock service has beside that of its condition. */
    synchronized void warnings(List<Problem> further) {
        further.stream()
                .filter(each -> !warnings.contains(each) && !each.equals(problem))
                .forEach(each -> narrator.warnOrInfo(true, each.toString(), Map.of("code", each.code())));
        warnings = Stream.concat(Stream.ofNullable(problem), further.stream()).toList();
    }
}
