package dev.highlander.internal.shared;

import dev.highlander.lock.JobRecords;
import java.util.List;

/** {@link JobRecords} that can write several records with one round trip and one commit. */
public interface BatchedWrites {
    /** The arguments of one {@link JobRecords#replace}. Neither text is empty. */
    record Change(String id, String expected, String text) {}

    /** Returns true if each change is durably written. Otherwise any of them may be, as after an exception. */
    boolean replaceAll(List<Change> changes);
}
