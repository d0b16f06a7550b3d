package dev.highlander.twins;

import java.time.Duration;

/** The outages of {@code proof/drills/outages.md}. */
enum Fault {
    CUT_5(5),
    CUT_30(30),
    CUT_60(60),
    TWO_CUTS(30),
    RESTART(10),
    FAILOVER(30),
    FORGOTTEN(30),
    FREEZE(30),
    /** TERM comes so early in the cut that the keys are lost during the shutdown. */
    SHUTDOWN(1);

    final Duration length;

    Fault(int seconds) {
        this.length = Duration.ofSeconds(seconds);
    }
}
