package dev.highlander.spring.internal.messaging.pollers;

import static dev.highlander.spring.internal.messaging.Frames.stack;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PollStacksTest {
    private static final String TAKE = "java.util.concurrent.LinkedBlockingQueue.take";
    private static final String SOURCE = "shop.Orders.next";
    private static final String RECEIVE =
            "org.springframework.integration.endpoint.SourcePollingChannelAdapter.receiveMessage";

    @Test
    void a_source_may_reach_its_queue_through_reflection_and_its_own_package() {
        assertThat(PollStacks.waitsDirectlyInQueue(stack(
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
                .noneMatch(PollStacks::waitsDirectlyInQueue);
    }
}
