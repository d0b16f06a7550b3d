package dev.highlander.internal.shared;

import java.util.Map;

/**
 * The place for records about keys. {@link dev.highlander.lock.JobRecords} implement it, and it is usable whenever they are. No reader of
 * jobs sees these records, because 0.3.0 would show them as damaged. No lock depends on them.
 */
public interface KeyShelf {

    /** Like {@link dev.highlander.lock.JobRecords#readAll}. */
    Map<String, String> readKeyRecords();

    /** Like {@link dev.highlander.lock.JobRecords#replace}. */
    boolean replaceKeyRecord(String id, String expected, String text);
}
