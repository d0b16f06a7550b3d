package dev.highlander.internal.shared;

import dev.highlander.lock.JobRecords;
import java.util.Map;

/** {@link JobRecords} that can leave out of an answer what the reader already has. */
public interface ConditionalReads {

    /** Returns the same as {@link JobRecords#read}. {@code known} has the ids, each with an earlier text or an empty one. */
    Map<String, String> reread(Map<String, String> known);

    static Map<String, String> read(JobRecords store, Map<String, String> known) {
        return store instanceof ConditionalReads records ? records.reread(known) : store.read(known.keySet());
    }
}
