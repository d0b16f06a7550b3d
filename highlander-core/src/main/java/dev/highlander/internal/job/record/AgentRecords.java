package dev.highlander.internal.job.record;

import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The marks that agents leave among the stored records.
 *
 * <p>An agent marks each record that it writes with its job file. If the job leaves that file, the agent marks the record as removed.
 * Any later holder writes the record without that mark. So only the last holder can declare a job removed, and a dead agent never does.
 */
public final class AgentRecords {
    /** The schedule that readers show for a removed job. It is part of the format of their JSON. */
    public static final String REMOVED = "removed";

    /** The record with this text shows that the namespace has had an agent. Otherwise a status need not ask for any. */
    public static final String AGENTS = "job-agents";

    private static final String AGENTS_ID = SharedRecord.nameOf(AGENTS);
    static final String REMOVED_MARK = ";job-removed";

    private AgentRecords() {}

    /** Returns the message that follows the content of a record. {@code file} names one job file on one machine. */
    public static String mark(String file) {
        return ";" + MessageCodec.message("job-file", SharedRecord.nameOf(file).substring(0, 13));
    }

    /**
     * Marks the records of {@code file} whose jobs are no longer scheduled. Blocks, and throws {@link LocksUnavailableException} if the
     * store gives no answer.
     *
     * @return false if there is no store
     */
    public static boolean update(JobRecords store, String file, Predicate<Key> isScheduled) {
        if (store.absence().isPresent()) {
            return false;
        }
        String mark = mark(file);
        Map<String, String> all = store.readAll();
        if (!all.containsKey(AGENTS_ID)) {
            store.replace(AGENTS_ID, "", AGENTS);
        }
        all.forEach((id, text) -> {
            if (text.contains(mark)
                    && JobRecord.parse(text)
                            .filter(record -> !isScheduled.test(record.key()))
                            .isPresent()) {
                store.replace(id, text, text.replace(mark, REMOVED_MARK)); // fails if another node has taken the job
            }
        });
        return true;
    }

    public static boolean isRemoved(String text) {
        return text.contains(REMOVED_MARK);
    }

    /** Returns the record of a removed job without its next tick, and with another name for its schedule. */
    public static JobRecord unscheduled(JobRecord record, String schedule) {
        return record.withOpenAsLost()
                .by(record.term(), record.ending(), schedule)
                .withDue(JobRecord.NEVER);
    }
}
