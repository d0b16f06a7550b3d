package dev.highlander.spring.internal.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Each stack begins with its innermost frame. */
class StacksTest {
    private static final String TAKE = "java.util.concurrent.LinkedBlockingQueue.take";
    private static final String SOURCE = "shop.Orders.next";
    private static final String RECEIVE =
            "org.springframework.integration.endpoint.SourcePollingChannelAdapter.receiveMessage";
    private static final String COMMIT = "org.apache.kafka.clients.consumer.KafkaConsumer.commitSync";

    @Test
    void a_source_may_reach_its_queue_through_reflection_and_its_own_package() {
        assertThat(Stacks.waitsDirectlyInQueue(stack(
                        "jdk.internal.misc.Unsafe.park",
                        TAKE,
                        "shop.Inbox.next",
                        SOURCE,
                        "java.lang.reflect.Method.invoke",
                        RECEIVE)))
                .isTrue();
    }

    @Test
    void a_client_a_future_and_a_handler_may_have_claimed_something() {
        assertThat(Stream.of(
                        stack(TAKE, "jdk.internal.net.http.ResponseSubscribers.current", SOURCE, RECEIVE),
                        stack("java.util.concurrent.CompletableFuture.get", SOURCE, RECEIVE),
                        stack("java.util.concurrent.CompletableFuture.get", "shop.RemoteQueue.take", RECEIVE),
                        stack(TAKE, "shop.Orders.handle")))
                .noneMatch(Stacks::waitsDirectlyInQueue);
    }

    @Test
    void a_commit_is_work_inside_a_handler_or_a_transaction() {
        assertThat(Stacks.waitsForKafka(stack(COMMIT))).isTrue();
        assertThat(Stream.of(
                        stack(COMMIT, "shop.Orders.onMessage"),
                        stack(COMMIT, "org.springframework.transaction.support.TransactionTemplate.execute")))
                .noneMatch(Stacks::waitsForKafka);
    }

    private static StackTraceElement[] stack(String... methods) {
        return Stream.of(methods)
                .map(each ->
                        new StackTraceElement(ClassUtils.getPackageName(each), StringUtils.unqualify(each), null, 0))
                .toArray(StackTraceElement[]::new);
    }
}
