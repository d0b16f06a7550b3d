package dev.highlander.postgres.internal.protocol;

import dev.highlander.postgres.internal.protocol.Request.Says;

/** The holder's side of rule 10: decides which of its checks a session announces. {@link HeardBeats} is the standby's side. */
final class OwnBeats {
    private boolean enabled;
    /** Whether the last check found room for announcements. */
    private boolean room;
    /** Whether standbys may rely on announcements: a {@code run} has promised them, and no {@code quiet} is confirmed since. */
    private boolean promised;

    void enable() {
        enabled = true;
    }

    boolean isEnabled() {
        return enabled;
    }

    void connected() {
        room = false;
        promised = false;
    }

    /** Whether a {@code run} that is sent now would promise announcements. */
    boolean announces() {
        return promised || room;
    }

    /** A {@code run} is about to be sent. Returns whether it promises announcements. */
    boolean run() {
        promised = announces();
        return promised;
    }

    /** A check is about to be sent. Returns its message. The promise ends by itself when the last term has ended. */
    Says check(boolean hasTerms) {
        promised &= hasTerms;
        return !promised ? Says.NOTHING : room ? Says.BEAT : Says.QUIET;
    }

    /** A check is confirmed. Returns whether running terms are to send {@code run} again, to promise announcements. */
    boolean confirmed(Says said, boolean hasRoom) {
        promised &= said != Says.QUIET;
        room = enabled && hasRoom;
        return room && !promised;
    }

    /** The server could not send the message of a check. The promise stands until it has sent {@code quiet}. */
    void failed() {
        room = false;
    }
}
