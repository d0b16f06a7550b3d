package dev.highlander.spring.internal.messaging.pollers;

import dev.highlander.internal.singleton.FailureWatch;

/** Tells a {@link FailureWatch} how each poll of one endpoint has ended. */
final class PollOutcomes {
    private PollOutcomes() {}

    static FailureWatch watch(PollerSettings poller) {
        FailureWatch failures = new FailureWatch();
        // Innermost, because the application's advice may skip a poll, which looks like an empty one from outside.
        poller.addInnermost(poll -> {
            Object message = poll.proceed();
            if (message == null) {
                failures.pollFoundNothing();
            }
            return message;
        });
        // Outermost, because a message is handled only when its transaction has committed.
        poller.addOutermost(poll -> {
            try {
                Object message = poll.proceed();
                if (message != null) {
                    failures.messageHandled();
                }
                return message;
            } catch (Throwable t) {
                failures.pollFailed(t, poller.interval());
                throw t;
            }
        });
        return failures;
    }
}
