package dev.highlander.bench;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The faults that are aimed at ticks, in the order in which they strike. */
enum TickFault {
    /** Each node in turn is stopped in order and replaced. */
    DEPLOYMENT,
    /** A node is killed and replaced. */
    KILL,
    /** A node is frozen for longer than the period. */
    FREEZE,
    /** A node is cut off from the database for longer than the period. */
    CUT,
    /** A deployment to nodes whose clocks differ. It comes last, because those nodes stay. */
    SKEW;

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    static List<String> words() {
        return Stream.of(values()).map(TickFault::word).toList();
    }
}
