package dev.highlander.spring.internal.messaging;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/** Tells from its stack what a library's thread does. Advice would tell more, but needs a proxy that the application can see. */
final class Stacks {
    private static final Pattern PLUMBING = Pattern.compile(
            "(java\\.(lang|util)|jdk\\.(proxy\\d*|internal\\.(misc|reflect|vm))|org\\.springframework\\.(aop|expression|integration|messaging|util))\\..*");

    private Stacks() {}

    /** Whether the thread is in one of these methods of Spring Integration. */
    static boolean isIn(Thread thread, String... methods) {
        return Stream.of(thread.getStackTrace()).anyMatch(frame -> isOfIntegration(frame, methods));
    }

    /** Whether a poll is still in its source. */
    static boolean isReceiving(Thread poll) {
        return isIn(poll, "receiveMessage");
    }

    /** Whether a poll has left its source with a message. */
    static boolean isSending(Thread poll) {
        return isIn(poll, "messageReceived", "sendMessage");
    }

    /** Whether a poll waits for a file's content in a way that an interrupt ends. Otherwise the interrupt would reach a handler. */
    static boolean waitsForDownload(Thread poll) {
        StackTraceElement[] stack = poll.getStackTrace();
        return Stream.of(stack).anyMatch(frame -> isOfIntegration(frame, "copyRemoteContentToLocalFile"))
                && stack[0].getClassName().equals(Object.class.getName());
    }

    /** Whether a source itself waits in a queue. A client that it has called may wait there for the answer to a claim. */
    static boolean waitsDirectlyInQueue(StackTraceElement... stack) {
        Set<String> callers = new HashSet<>();
        boolean isInQueue = false;
        for (StackTraceElement frame : stack) {
            String type = frame.getClassName();
            if (isOfIntegration(frame, "receiveMessage")) {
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

    /** Whether Kafka's container, and not the application, waits for the broker. A transaction on a database must not be left open. */
    static boolean waitsForKafka(StackTraceElement... stack) {
        boolean commits = has(stack, "KafkaConsumer\\.(commit|position).*") && !has(stack, "TransactionTemplate\\..*");
        return (commits || has(stack, "KafkaProducer\\.(sendOffsetsTo|commit|abort)Transaction"))
                && !has(stack, "(onMessage|doInvoke(Batch)?OnMessage)");
    }

    /** Whether a consumer runs a rebalance listener that is not itself waiting for Kafka. */
    static boolean isInRebalanceListener(Thread consumer) {
        return Stream.of(consumer.getStackTrace())
                .takeWhile(frame -> !frame.getClassName().startsWith("org.apache.kafka."))
                .anyMatch(frame -> frame.getMethodName().startsWith("onPartitions")
                        && !frame.getClassName().startsWith("org.springframework."));
    }

    static boolean waitsForMail(Thread idleLoop) {
        return has(idleLoop.getStackTrace(), "(IMAPFolder\\.idle|delayNextIdleCall)");
    }

    private static boolean has(StackTraceElement[] stack, String methodPattern) {
        return Stream.of(stack)
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .anyMatch(Pattern.compile("\\." + methodPattern + "$").asPredicate());
    }

    private static boolean isOfIntegration(StackTraceElement frame, String... methods) {
        return frame.getClassName().startsWith("org.springframework.integration.")
                && List.of(methods).contains(frame.getMethodName());
    }
}
