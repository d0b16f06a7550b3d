package dev.highlander.twins;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** Holds each work once, so that the fault meets the same call in each twin. */
final class Aim {
    enum Command {
        HOLD_UNLIMITED,
        /** Comes last, so that the wait for other work uses up none of the time limit. */
        HOLD_LIMITED,
        GO_ON,
        /** Lets the work go on that sends nothing during the fault. */
        END_PAUSE
    }

    private final Set<Work> toHold = ConcurrentHashMap.newKeySet();
    private final CountDownLatch fault = new CountDownLatch(1);
    private final CountDownLatch pause = new CountDownLatch(1);

    void obey(Command command) {
        switch (command) {
            case HOLD_UNLIMITED -> toHold.addAll(EnumSet.complementOf(EnumSet.copyOf(Work.withTimeLimit())));
            case HOLD_LIMITED -> toHold.addAll(Work.withTimeLimit());
            case GO_ON -> fault.countDown();
            case END_PAUSE -> pause.countDown();
        }
    }

    /** Whether the fault is to meet the order that this work now begins. True only once. */
    boolean picks(Work work) {
        return toHold.remove(work);
    }

    void awaitFault(Work work) {
        Event.print(Event.Kind.AWAITS_FAULT, work, Thread.currentThread());
        try {
            (work == Work.PAUSING_LOOP ? pause : fault).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
