package dev.highlander.spring.internal.messaging.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The commits that a stop takes back, after a poll of the offsets 10 to 12. */
class KafkaPositionsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final KafkaPositions positions = new KafkaPositions(new CommitWindow(Optional.empty()));
    private final KafkaPositions.Observer observer = new KafkaPositions.Observer();
    private final List<ConsumerRecord<Object, Object>> poll = Stream.of(10, 11, 12)
            .map(offset -> new ConsumerRecord<Object, Object>("orders", 0, offset, "", ""))
            .toList();

    @BeforeEach
    void poll() {
        KafkaPositions.OF_THREAD.set(positions);
        observer.onConsume(new ConsumerRecords<>(Map.of(ORDERS, poll), Map.of()));
    }

    @AfterEach
    void clearThread() {
        KafkaPositions.OF_THREAD.remove();
    }

    @Test
    void a_record_that_has_failed_is_unhandled() {
        positions.begin(poll.get(0));
        commit(13);

        assertThat(positions.skipped()).isEqualTo(Map.of(ORDERS, 10L));
    }

    @Test
    void the_commit_of_a_recovered_record_stays() {
        positions.begin(poll.get(0));
        commit(11);

        assertThat(positions.skipped()).isEmpty();
    }

    @Test
    void a_commit_past_the_marker_of_a_transaction_stays_if_the_poll_is_finished() {
        poll.forEach(positions::begin);
        poll.forEach(positions::finish);
        commit(14);

        assertThat(positions.skipped()).isEmpty();
    }

    private void commit(long offset) {
        observer.onCommit(Map.of(ORDERS, new OffsetAndMetadata(offset)));
    }
}
