package dev.highlander.internal.shared;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * The place for records about keys. {@link JobRecords} implement it, and it is usable whenever they are. No reader of
 * jobs sees these records, because it would show them as damaged. No lock depends on them.
 */
public interface KeyShelf {

    /** Like {@link JobRecords#readAll}. */
    Map<String, String> readKeyRecords();

    /** Like {@link JobRecords#read}, but it may return other records too. */
    default Map<String, String> readKeyRecords(Collection<String> ids) {
        return readKeyRecords();
    }

    /** Like {@link JobRecords#replace}. */
    boolean replaceKeyRecord(String id, String expected, String text);

    /** Restates the {@code absence} of the records for a visitor that has to write, because its remedy only lets a visitor read. */
    default Problem forWriter(Problem absence) {
        return absence;
    }

    /** Like {@link JobRecords#absence}, but the remedy names all rights that a writer needs. */
    static Optional<Problem> absenceForWriter(JobRecords store) {
        return store.absence().map(why -> store instanceof KeyShelf shelf ? shelf.forWriter(why) : why);
    }
}
