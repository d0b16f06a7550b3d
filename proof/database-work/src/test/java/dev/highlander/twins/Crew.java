package dev.highlander.twins;

import java.util.EnumSet;
import java.util.Set;

/** The works of an application. If one may halt the JVM, a second scenario leaves it out, because a halt hides all other harm. */
enum Crew {
    JOBS(Work.PURGE),
    JOBS_AND_LOOPS(Work.LOCKING_LOOP),
    ALL(Work.PATIENT_POLLER);

    private final Work last;

    Crew(Work last) {
        this.last = last;
    }

    Set<Work> works() {
        return EnumSet.range(Work.COMMITS, last);
    }
}
