package dev.highlander.spring.internal.messaging.listeners;

import static dev.highlander.spring.internal.LibraryName.KAFKA_HANDLES_BATCH;
import static dev.highlander.spring.internal.LibraryName.KAFKA_HANDLES_RECORD;
import static dev.highlander.spring.internal.LibraryName.RABBIT_HANDLES_ERROR;

import dev.highlander.spring.internal.LibraryName;
import dev.highlander.spring.internal.messaging.receiver.Stacks;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells from its stack whether a container's thread does the application's work, or only waits for the broker. */
final class ConsumerStacks {
    private ConsumerStacks() {}

    /** Whether Kafka's container, and not the application, waits for the broker. A transaction on a database must not be left open. */
    static boolean waitsForKafka(StackTraceElement... stack) {
        boolean commits = has(stack, "KafkaConsumer\\.(commit|position).*") && !has(stack, "TransactionTemplate\\..*");
        return (commits || has(stack, "KafkaProducer\\.(sendOffsetsTo|commit|abort)Transaction"))
                && !has(stack, "onMessage")
                && !Stacks.isIn(stack, KAFKA_HANDLES_RECORD, KAFKA_HANDLES_BATCH);
    }

    /** Whether a consumer runs a rebalance listener that is not itself waiting for Kafka. */
    static boolean isInRebalanceListener(Thread consumer) {
        return Stream.of(consumer.getStackTrace())
                .takeWhile(frame -> !frame.getClassName().startsWith("org.apache.kafka."))
                .anyMatch(frame -> frame.getMethodName().startsWith("onPartitions")
                        && !frame.getClassName().startsWith("org.springframework."));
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
