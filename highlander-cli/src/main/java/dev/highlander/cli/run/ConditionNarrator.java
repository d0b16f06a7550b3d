package dev.highlander.cli.run;

import dev.highlander.cli.log.Narrator;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reports each problem of the lock service once, and reports its end. */
public final class ConditionNarrator {
    private static final String USABLE = "the lock service can be used again";

    private final Narrator narrator;
    private boolean troubled;
    private @Nullable Problem problem;

    public ConditionNarrator(Narrator narrator) {
        this.narrator = narrator;
    }

    public synchronized void condition(Condition condition) {
        Problem present = condition.problem().orElse(null);
        if (present != null && !present.equals(problem)) {
            boolean isFirstWait = condition.phase() != Condition.Phase.READY && condition.isReached();
            troubled |= !isFirstWait;
            narrator.tell(!isFirstWait, present.toString(), Map.of("code", present.code()));
            problem = present;
        } else if (condition.phase() == Condition.Phase.READY && problem != null) {
            if (troubled) {
                narrator.say("INFO", USABLE, Map.of());
            } else {
                narrator.mention(USABLE);
            }
            troubled = false;
            problem = null;
        }
    }
}
