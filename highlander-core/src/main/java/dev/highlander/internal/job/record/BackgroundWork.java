package dev.highlander.internal.job.record;

import dev.highlander.job.RunRecord;
import java.util.function.Predicate;

/**
 * The fate of the processes that a command has left behind. It stands at the end of the run's detail, so that each reader of the detail
 * shows it. The words of {@link #GOES_ON} are part of the format.
 */
public enum BackgroundWork {
    GOES_ON("background work goes on"),
    FINISHED(""),
    KILLED("background work was killed");

    /** Leaves room for the words in a {@linkplain JobRecord#fitted fitted} detail. */
    private static final int MAX_RUN_DETAIL_LENGTH = 52;

    private final String words;

    BackgroundWork(String words) {
        this.words = words;
    }

    public static boolean goesOnAfter(RunRecord run) {
        return run.detail().endsWith(GOES_ON.words);
    }

    /** Returns {@code detail} with this fate. */
    public String notedIn(String detail) {
        String rest = detail.replaceFirst("(, )?" + GOES_ON.words + "$", "");
        return rest.substring(0, Math.min(rest.length(), MAX_RUN_DETAIL_LENGTH))
                + (rest.isEmpty() || words.isEmpty() ? "" : ", ")
                + words;
    }

    /** Returns {@code record} with this fate for some of its runs. Their outcomes stay. */
    public JobRecord notedIn(JobRecord record, Predicate<RunRecord> runs) {
        return record.withEach(
                run -> runs.test(run) ? Entries.changed(run, run.outcome(), run.ended(), notedIn(run.detail())) : run);
    }
}
