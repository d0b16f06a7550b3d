package dev.highlander.twins;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The effects of a fault on one work of one twin.
 *
 * @param recoverySeconds from the end of the fault until the work went on, or in a shutdown from TERM until the JVM ended. Empty if it
 *     did not
 */
record Outcome(long doubleRows, long missingRows, long failures, boolean hasHalted, OptionalLong recoverySeconds) {
    enum Harm {
        DOUBLE_ROW,
        MISSING_ROW,
        FAILURE,
        HANG,
        HALT
    }

    /**
     * A hang is a worse kind of failure, and a halt is worse than both. The number of failures does not count, because it depends on how
     * often the work happens to try during an outage.
     */
    Set<Harm> harmsBeyond(Outcome twin) {
        Set<Harm> harms = EnumSet.noneOf(Harm.class);
        if (doubleRows > twin.doubleRows) {
            harms.add(Harm.DOUBLE_ROW);
        }
        if (missingRows > twin.missingRows) {
            harms.add(Harm.MISSING_ROW);
        }
        if (severity() > twin.severity()) {
            harms.add(hasHalted ? Harm.HALT : recoverySeconds.isEmpty() ? Harm.HANG : Harm.FAILURE);
        }
        return harms;
    }

    private int severity() {
        return hasHalted ? 3 : recoverySeconds.isEmpty() ? 2 : Long.signum(failures);
    }

    @Override
    public String toString() {
        List<String> parts =
                new ArrayList<>(List.of(doubleRows + " double", missingRows + " missing", failures + " failed"));
        parts.removeIf(part -> part.startsWith("0"));
        parts.add(0, hasHalted ? "halts" : recoverySeconds.isEmpty() ? "hangs" : recoverySeconds.getAsLong() + " s");
        return String.join(", ", parts);
    }
}
