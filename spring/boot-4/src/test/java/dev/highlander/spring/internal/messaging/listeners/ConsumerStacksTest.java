package dev.highlander.spring.internal.messaging.listeners;

import static dev.highlander.spring.internal.messaging.Frames.stack;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsumerStacksTest {
    private static final String COMMIT = "org.apache.kafka.clients.consumer.KafkaConsumer.commitSync";

    @Test
    void a_commit_is_work_inside_a_handler_or_a_transaction() {
        assertThat(ConsumerStacks.waitsForKafka(stack(COMMIT))).isTrue();
        assertThat(Stream.of(
                        stack(COMMIT, "shop.Orders.onMessage"),
                        stack(COMMIT, "org.springframework.transaction.support.TransactionTemplate.execute")))
                .noneMatch(ConsumerStacks::waitsForKafka);
    }
}
