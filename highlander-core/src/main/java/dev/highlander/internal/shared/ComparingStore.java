package dev.highlander.internal.shared;

import java.util.Map;
import java.util.Set;

/** A store that can compare records without sending them. Only the status of a standby relies on the answer. */
public interface ComparingStore {
    /** Returns the names of those records that still have the given versions. Blocks. */
    Set<String> unchanged(String shelf, Map<String, String> versions);
}
