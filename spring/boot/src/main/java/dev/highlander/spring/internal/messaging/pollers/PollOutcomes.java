package dev.highlander.spring.internal.messaging.pollers;

import dev.highlander.internal.node.OpenSingletons;
import dev.highlander.internal.singleton.report.FailureWatch;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.MessagingException;

/** Tells a {@link FailureWatch} how each poll of one endpoint has ended. */
final class PollOutcomes {
    private final FailureWatch failures = new FailureWatch(OpenSingletons::workOf);
    private final Set<Thread> pollsWithMessage = ConcurrentHashMap.newKeySet();
    private final PollerSettings poller;

    private PollOutcomes(PollerSettings poller) {
        this.poller = poller;
    }

    static FailureWatch watch(PollerSettings poller) {
        PollOutcomes outcomes = new PollOutcomes(poller);
        poller.addInnermost(outcomes::watchSource);
        poller.addOutermost(outcomes::watchResult);
        return outcomes.failures;
    }

    /** Innermost, because the application's advice may skip a poll, which looks like an empty one from outside. */
    private @Nullable Object watchSource(MethodInvocation poll) throws Throwable {
        try {
            Object message = poll.proceed();
            if (message == null) {
                failures.pollFoundNothing();
            } else {
                pollsWithMessage.add(Thread.currentThread());
            }
            return message;
        } catch (Throwable t) {
            // Spring adds the message to each exception of a flow, but not to an Error, such as that of a missing
            // class.
            if (t instanceof Error || (t instanceof MessagingException e && e.getFailedMessage() != null)) {
                pollsWithMessage.add(Thread.currentThread());
            }
            throw t;
        }
    }

    /** Outermost, because a message is handled only when its transaction has committed. */
    private @Nullable Object watchResult(MethodInvocation poll) throws Throwable {
        try {
            Object message = poll.proceed();
            if (message != null) {
                failures.messageHandled();
            }
            return message;
        } catch (Throwable t) {
            failures.pollFailed(t, poller.interval(), pollsWithMessage.contains(Thread.currentThread()));
            throw t;
        } finally {
            pollsWithMessage.remove(Thread.currentThread());
        }
    }
}
