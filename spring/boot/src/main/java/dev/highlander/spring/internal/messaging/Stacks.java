package dev.highlander.spring.internal.messaging;

import static dev.highlander.spring.internal.LibraryName.IDLE_PAUSES;
import static dev.highlander.spring.internal.LibraryName.IDLE_SENDS;
import static dev.highlander.spring.internal.LibraryName.IMAP_FOLDER;
import static dev.highlander.spring.internal.LibraryName.IMAP_FOLDER_IDLES;
import static dev.highlander.spring.internal.LibraryName.KAFKA_HANDLES_BATCH;
import static dev.highlander.spring.internal.LibraryName.KAFKA_HANDLES_RECORD;
import static dev.highlander.spring.internal.LibraryName.POLL_RECEIVES;
import static dev.highlander.spring.internal.LibraryName.POLL_SENDS;
import static dev.highlander.spring.internal.LibraryName.RABBIT_HANDLES_ERROR;
import static dev.highlander.spring.internal.LibraryName.SYNCHRONIZER_COPIES;

import dev.highlander.spring.internal.LibraryName;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/** Tells from its stack what a library's thread does. Advice would tell more, but needs a proxy that the application can see. */
final class Stacks {
    private static final Pattern PLUMBING = Pattern.compile(
            "(java\\.(lang|util)|jdk\\.(proxy\\d*|internal\\.(misc|reflect|vm))|org\\.springframework\\.(aop|expression|integration|messaging|util))\\..*");

    private Stacks() {}

    static boolean isIn(Thread thread, LibraryName... methods) {
        return isIn(thread.getStackTrace(), methods);
    }

    private static boolean isIn(StackTraceElement[] stack, LibraryName... methods) {
        return Stream.of(methods).anyMatch(method -> Stream.of(stack).anyMatch(method::matches));
    }

    /** Whether a poll is still in its source. */
    static boolean isReceiving(Thread poll) {
        return isIn(poll, POLL_RECEIVES);
    }

    /** Whether a poll has left its source with a message. */
    static boolean isSending(Thread poll) {
        return isIn(poll, POLL_SENDS, IDLE_SENDS);
    }

    /** Whether a poll waits for a file's content in a way that an interrupt ends. Otherwise the interrupt would reach a handler. */
    static boolean waitsForDownload(Thread poll) {
        StackTraceElement[] stack = poll.getStackTrace();
        return isIn(stack, SYNCHRONIZER_COPIES) && stack[0].getClassName().equals(Object.class.getName());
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

    /** Whether Kafka's container, and not the application, waits for the broker. A transaction on a database must not be left open. */
    static boolean waitsForKafka(StackTraceElement... stack) {
        boolean commits = has(stack, "KafkaConsumer\\.(commit|position).*") && !has(stack, "TransactionTemplate\\..*");
        return (commits || has(stack, "KafkaProducer\\.(sendOffsetsTo|commit|abort)Transaction"))
                && !has(stack, "onMessage")
                && !isIn(stack, KAFKA_HANDLES_RECORD, KAFKA_HANDLES_BATCH);
    }

    /** Whether a consumer runs a rebalance listener that is not itself waiting for Kafka. */
    static boolean isInRebalanceListener(Thread consumer) {
        return Stream.of(consumer.getStackTrace())
                .takeWhile(frame -> !frame.getClassName().startsWith("org.apache.kafka."))
                .anyMatch(frame -> frame.getMethodName().startsWith("onPartitions")
                        && !frame.getClassName().startsWith("org.springframework."));
    }

    static boolean waitsForMail(Thread idleLoop) {
        return isIn(idleLoop, IMAP_FOLDER_IDLES, IDLE_PAUSES);
    }

    static boolean talksToMailServer(Thread idleLoop) {
        return Stream.of(idleLoop.getStackTrace()).anyMatch(IMAP_FOLDER::isInLibrary);
    }

    /** RabbitMQ's error handler and the commit of a container's transaction are the application's work too, but run outside the gate. */
    static boolean isFinishingMessage(Thread consumer) {
        return Stream.of(consumer.getStackTrace())
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .takeWhile(method -> !method.matches(".*\\.((Jms|Rabbit)ResourceHolder|JmsTransactionManager)\\.\\w+"))
                .anyMatch(method -> method.endsWith("Container." + RABBIT_HANDLES_ERROR.member())
                        || method.endsWith("TransactionManager.commit"));
    }

    /** Only for names in a library's public API. All others need a {@link LibraryName}. */
    private static boolean has(StackTraceElement[] stack, String methodPattern) {
        return Stream.of(stack)
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .anyMatch(Pattern.compile("\\." + methodPattern + "$").asPredicate());
    }
}
