package dev.highlander.jdbc.internal.protocol;

/**
 * Decides whether this node obeys reservations, which takes rights on their table. The id of a life says only that its node knows
 * reservations. A node without the rights revokes that mark by a negative count of releases in its heartbeats. A new id would take a
 * new life, and so stop all children.
 */
final class Mark {
    private static final long NEVER = Long.MAX_VALUE;

    private boolean mayObey = true;
    private boolean isMarked = true;
    private boolean wasShown;
    private long ignoresFrom = NEVER;

    void rights(boolean areGranted) {
        mayObey = areGranted;
        isMarked &= areGranted;
    }

    /** Call this while the node holds no key. Until then, a child may run beside a reserved run, whose node has to see that and yield. */
    void regain() {
        if (mayObey) {
            isMarked = true;
            ignoresFrom = NEVER;
        }
    }

    /**
     * The number that a heartbeat writes after {@code freed} releases. To see that the node lives, it is enough that the number has
     * changed.
     */
    long sign(long freed) {
        return isMarked ? freed : -1 - freed;
    }

    /** Notes a confirmed heartbeat. Other nodes may have relied on a mark that they saw, so they have until {@code settledAt} to yield. */
    void confirmed(Request.Beat beat, long now, long settledAt) {
        if (beat.freed() >= 0) {
            wasShown = true;
        } else if (!isMarked && ignoresFrom == NEVER) {
            ignoresFrom = wasShown ? settledAt : now;
        }
    }

    /** After a grant, a node reads again even without its mark, so that a wait which the lost rights have broken off can end. */
    boolean ignoresReservations(long now) {
        return !mayObey && now >= ignoresFrom;
    }
}
