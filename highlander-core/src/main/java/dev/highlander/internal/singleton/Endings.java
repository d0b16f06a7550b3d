package dev.highlander.internal.singleton;

import dev.highlander.Reason;
import java.util.Locale;
import java.util.Set;

/** The words with which a ledger records why a term has ended. They are part of its format, so never reword them. */
public final class Endings {
    public static final String SKIPPED = "skipped";
    public static final String TIMED_OUT = "timed out";

    /** An operator's move or step-down. The balance of agents, a drain and a pause end a term as "stepped down". */
    public static final String MOVED = "moved on request";

    private static final Set<String> FAILURES = Set.of(
            of(Reason.FAILED), of(Reason.START_FAILED), of(Reason.NO_PROGRESS), of(Reason.CRASH_LOOP), TIMED_OUT);

    private Endings() {}

    public static String of(Reason reason) {
        return reason.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    public static boolean isFailure(String ending) {
        return FAILURES.contains(ending);
    }

    /** Whether the child has done its work, or had none to do. */
    public static boolean isDone(String ending) {
        return ending.equals(of(Reason.COMPLETED)) || ending.equals(SKIPPED);
    }
}
