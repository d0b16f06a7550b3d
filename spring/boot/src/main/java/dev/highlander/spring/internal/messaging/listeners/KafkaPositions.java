package dev.highlander.spring.internal.messaging.listeners;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;

/**
 * Knows the first unhandled record of each partition of one consumer. The consumer's position is already past its whole poll, so an
 * application that commits that position would skip the rest at a stop.
 */
public final class KafkaPositions {
    static final ThreadLocal<@Nullable KafkaPositions> OF_THREAD = new ThreadLocal<>();

    private final Map<TopicPartition, Long> firstUnhandled = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Long> firstNotBegun = new HashMap<>();
    private final Map<TopicPartition, Long> endOfPoll = new HashMap<>();
    private final Map<TopicPartition, Long> committed = new ConcurrentHashMap<>();

    void forgetRevokedPartitions(Consumer<?, ?> consumer) {
        firstUnhandled.keySet().retainAll(consumer.assignment());
    }

    void begin(ConsumerRecord<?, ?> record) {
        firstNotBegun.put(new TopicPartition(record.topic(), record.partition()), record.offset() + 1);
    }

    void finish(ConsumerRecord<?, ?> record) {
        advance(new TopicPartition(record.topic(), record.partition()), record.offset() + 1);
    }

    private void advance(TopicPartition partition, long offset) {
        firstUnhandled.computeIfPresent(
                partition,
                (same, first) -> offset >= endOfPoll.getOrDefault(partition, 0L) ? null : Math.max(first, offset));
    }

    private void onPoll(TopicPartition partition, List<? extends ConsumerRecord<?, ?>> records) {
        if (!records.isEmpty()) {
            firstUnhandled.put(partition, records.get(0).offset());
            firstNotBegun.remove(partition);
            endOfPoll.put(partition, records.get(records.size() - 1).offset() + 1);
        }
    }

    private void onCommit(TopicPartition partition, OffsetAndMetadata commit) {
        committed.put(partition, commit.offset());
        if (commit.offset() <= firstNotBegun.getOrDefault(partition, 0L)) {
            advance(partition, commit.offset()); // an error handler may have recovered a failed record
        }
    }

    /**
     * Seeks back, and takes back each commit beyond that point. Call this on the consumer's thread, before its partitions are revoked.
     *
     * @param asksBroker whether a commit may have ended by a wakeup, after which it can still take effect unseen
     */
    void rewind(Consumer<?, ?> consumer, boolean asksBroker) {
        try {
            forgetRevokedPartitions(consumer);
            firstUnhandled.replaceAll((partition, first) -> Math.min(first, consumer.position(partition)));
            firstUnhandled.forEach(consumer::seek);
            if (!firstUnhandled.isEmpty()) {
                consumer.commitSync(Map.of()); // only waits for asynchronous commits
                if (asksBroker) {
                    consumer.committed(firstUnhandled.keySet())
                            .forEach((partition, commit) ->
                                    committed.put(partition, commit == null ? 0 : commit.offset()));
                }
                skipped()
                        .forEach((partition, first) ->
                                consumer.commitSync(Map.of(partition, new OffsetAndMetadata(first))));
            }
        } catch (WakeupException meantForPoll) {
            rewind(consumer, asksBroker);
        } catch (InvalidGroupIdException withoutGroup) {
            // Such a consumer has no commits to take back.
        }
    }

    Map<TopicPartition, Long> firstUnhandled() {
        return Map.copyOf(firstUnhandled);
    }

    /** Returns the first unhandled offset of each partition whose commit lies beyond it. Any thread may call this. */
    Map<TopicPartition, Long> skipped() {
        Map<TopicPartition, Long> skipped = new HashMap<>(firstUnhandled);
        skipped.entrySet().removeIf(first -> committed.getOrDefault(first.getKey(), 0L) <= first.getValue());
        return skipped;
    }

    /** Sees whole polls and all commits, which Spring's interceptors do not. Kafka creates it by its name. */
    public static final class Observer implements ConsumerInterceptor<Object, Object> {
        @Override
        public ConsumerRecords<Object, Object> onConsume(ConsumerRecords<Object, Object> records) {
            KafkaPositions positions = OF_THREAD.get();
            if (positions != null) {
                records.partitions().forEach(partition -> positions.onPoll(partition, records.records(partition)));
            }
            return records;
        }

        @Override
        public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
            KafkaPositions positions = OF_THREAD.get();
            if (positions != null) {
                offsets.forEach(positions::onCommit);
            }
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }
}
