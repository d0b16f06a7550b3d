package dev.highlander.spring.internal.messaging.pollers;

import static dev.highlander.spring.internal.LibraryName.IDLE_SENDS;
import static dev.highlander.spring.internal.LibraryName.POLL_RECEIVES;
import static dev.highlander.spring.internal.LibraryName.POLL_SENDS;

import dev.highlander.spring.internal.messaging.receiver.Stacks;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.util.ClassUtils;

/** Tells from its stack how far a poll has come. */
final class PollStacks {
    private static final Pattern PLUMBING = Pattern.compile(
            "(java\\.(lang|util)|jdk\\.(proxy\\d*|internal\\.(misc|reflect|vm))|org\\.springframework\\.(aop|expression|integration|messaging|util))\\..*");

    private PollStacks() {}

    /** Whether a poll is still in its source. */
    static boolean isReceiving(Thread poll) {
        return Stacks.isIn(poll, POLL_RECEIVES);
    }

    /** Whether a poll has left its source with a message. */
    static boolean isSending(Thread poll) {
        return Stacks.isIn(poll, POLL_SENDS, IDLE_SENDS);
    }

    /** Whether a source itself waits in a queue. A client that it has called may wait there for the answer to a claim. */
    static boolean waitsDirectlyInQueue(StackTraceElement... stack) {
        Set<String> callers = new HashSet<>();
        boolean isInQueue = false;
        for (StackTraceElement frame : stack) {
            String type = frame.getClassName();
            if (POLL_RECEIVES.matches(frame)) {
                return isInQueue && callers.size() <= 1;
            }
            if (!PLUMBING.matcher(type).matches()) {
                callers.add(ClassUtils.getPackageName(type));
            } else if (callers.isEmpty()) {
                isInQueue |= (type + "." + frame.getMethodName()).matches(".*(Queue|Deque)\\.(take|poll).*");
            }
        }
        return false;
    }
}
