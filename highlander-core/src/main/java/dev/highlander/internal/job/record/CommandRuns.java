package dev.highlander.internal.job.record;

import dev.highlander.Term;
import dev.highlander.internal.job.record.JobRecord.Ending;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Records the runs of a command whose schedule is outside Highlander, such as in a crontab. The job has the name of its key.
 *
 * <p>All methods block, and throw {@link LocksUnavailableException} if the store gives no answer.
 */
public final class CommandRuns {
    /** The schedule in a command's record begins with this. It is part of the format. */
    public static final String ONCE_PER = "--once-per ";

    /** The detail of a run that was skipped for {@code --once-per}. It is part of the format. */
    static final String ALREADY_SUCCEEDED = "already succeeded";

    private static final int MAX_TRIES = 10;

    private final JobRecords store;
    private final Key key;
    private final String id;
    private final String schedule;
    private final Consumer<String> warnings;

    /** @param oncePer the time of {@code --once-per}, if the command has that option */
    public CommandRuns(JobRecords store, Key key, Optional<Duration> oncePer, Consumer<String> warnings) {
        this.store = store;
        this.key = key;
        this.id = JobRecord.idOf(key, key.toString());
        this.schedule = oncePer.map(time -> ONCE_PER + DurationText.of(time)).orElse("");
        this.warnings = warnings;
    }

    /** Reads the record. It is blank if the command has never run, or if the record is damaged. */
    public JobRecord read() {
        return parse(stored());
    }

    /** Records that a run begins. A run without {@code --once-per} is a run by hand if the job has a schedule. */
    public void begin(Term term, Instant tick, Instant began, Optional<Duration> limit) {
        change(term, found -> withBegun(found, term, tick, began, Entries.withLimit("", limit)));
    }

    /** Records the outcome of a run, even if its {@link #begin} has failed. Does nothing if a later term has taken over. */
    public void end(Term term, Instant tick, Instant began, Outcome outcome, String detail, Instant now) {
        change(term, found -> {
            boolean isRecorded = found.history().stream().anyMatch(run -> run.token() >= term.token());
            JobRecord record = isRecorded ? found : withBegun(found, term, tick, began, "");
            return record.open()
                    .filter(run -> run.token() == term.token())
                    .map(run -> record.withOpenAs(Entries.ended(run, outcome, now.toEpochMilli(), detail)))
                    .orElse(record);
        });
    }

    /** Whether an earlier run had {@code --once-per}. */
    public boolean hasOncePer() {
        return read().schedule().startsWith(ONCE_PER);
    }

    /**
     * Records that the command was left out, because it has already succeeded. Consecutive skips share an entry, or those of many
     * machines would fill the history. A skip is owed no run, so it must not raise the alert for a job that did not succeed.
     */
    public void skip(Term term, Instant tick) {
        RunRecord skip = Entries.notRun(
                Ticks.Span.of(tick.toEpochMilli()),
                Outcome.SKIPPED,
                false,
                term.node(),
                term.token(),
                ALREADY_SUCCEEDED);
        change(term, found -> {
            JobRecord record = entered(found, term);
            List<RunRecord> history = new ArrayList<>(record.history());
            if (!history.isEmpty() && history.getFirst().detail().equals(skip.detail())) {
                history.set(0, Entries.joined(history.getFirst(), skip));
            } else {
                history = record.with(skip).history();
            }
            return record.withEntries(history);
        });
    }

    private JobRecord withBegun(JobRecord found, Term term, Instant tick, Instant began, String detail) {
        boolean byHand = schedule.isEmpty() && !found.schedule().isEmpty();
        return entered(found, term)
                .with(Entries.begun(
                        tick.toEpochMilli(), 1, byHand, term.node(), term.token(), began.toEpochMilli(), detail));
    }

    /** Whether the job has a schedule of Highlander's. Its holder then keeps the key between ticks. */
    public static boolean isScheduled(JobRecord record) {
        return isScheduled(record.schedule());
    }

    public static boolean isScheduled(String schedule) {
        return !schedule.isEmpty() && !schedule.startsWith(ONCE_PER);
    }

    /** Takes the record over from earlier terms. A scheduled job of the same name keeps its schedule and its next tick. */
    private JobRecord entered(JobRecord found, Term term) {
        JobRecord record = found.withOpenAsLost();
        if (!isScheduled(found)) {
            return record.by(term.token(), Ending.OPEN, schedule.isEmpty() ? found.schedule() : schedule);
        }
        // A term without records may have begun a tick. The record's old token is the only sign of that gap.
        boolean hasGap = term.previousToken().orElse(0) > found.term();
        return hasGap ? record : record.by(term.token(), found.ending(), found.schedule());
    }

    private void change(Term term, UnaryOperator<JobRecord> how) {
        for (int tries = 0; tries < MAX_TRIES; tries++) {
            String text = stored();
            JobRecord found = parse(text);
            String content = how.apply(found).content();
            if (content.equals(found.content())) {
                return;
            }
            Stamp before = SharedRecord.of(id, text).stamp();
            Stamp stamp = Stamp.above(
                    before.version(),
                    Math.max(before.token(), term.token()),
                    UUID.randomUUID().toString());
            if (store.replace(id, text, new SharedRecord(id, stamp, content).text())) {
                if (!text.isEmpty() && JobRecord.parse(text).isEmpty()) {
                    warnings.accept("the record of earlier runs was damaged, so it was replaced and they do not count");
                }
                return;
            }
        }
        throw new LocksUnavailableException(
                "Others changed the record of " + key + " " + MAX_TRIES + " times while this node tried to write it."
                        + " Check that all nodes use the same lock service for this key.",
                null);
    }

    private String stored() {
        return store.read(List.of(id)).getOrDefault(id, "");
    }

    private JobRecord parse(String text) {
        JobRecord record = JobRecord.parse(text).orElse(JobRecord.blank(key, key.toString()));
        return AgentRecords.isRemoved(text) ? AgentRecords.unscheduled(record, "") : record;
    }
}
