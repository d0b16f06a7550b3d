package dev.highlander.jdbc.internal.loan;

/**
 * Decides how long the answer to a call from before an outage can still come. Its clock is the age of that call, in milliseconds.
 *
 * <p>TCP doubles its pause after each loss, up to 120 s. So if the network heals when a call is 30 s old, a lost packet is sent again
 * before the call is 60 s old. The kernel's timers can be an eighth late.
 */
final class AnswerDeadline {
    private static final long MAX_RESEND_PAUSE_MILLIS = 120_000;
    private static final long MARGIN_MILLIS = 5_000;

    /** How long an answer may be on its way after the session was last seen to work. */
    private static final long AFTER_WORK_MILLIS = 15_000;

    /** A longer gap between two replies of the server counts as an outage, because the network or this process has stood still. */
    private static final long MAX_GAP_MILLIS = 5_000;

    private boolean isConnected;
    private long repliedAt;
    private long deadline;

    void disconnected() {
        isConnected = false;
    }

    /** Takes a reply of the server, and returns whether the wait is over. So no wait ends while the node is disconnected. */
    boolean isOverAfterReply(long age, boolean sessionWorks) {
        if (!isConnected || age - repliedAt > MAX_GAP_MILLIS) {
            deadline = age + Math.min(age, MAX_RESEND_PAUSE_MILLIS) * 9 / 8 + MARGIN_MILLIS;
        }
        if (sessionWorks) {
            deadline = Math.max(deadline, age + AFTER_WORK_MILLIS);
        }
        isConnected = true;
        repliedAt = age;
        return age >= deadline;
    }
}
