package dev.highlander.listeners;

import dev.highlander.drills.fault.SilentProxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** Apache Kafka, in the JVM of the tests. */
final class KafkaBroker implements Broker, AutoCloseable {
    private final EmbeddedKafkaKraftBroker server = new EmbeddedKafkaKraftBroker(1, 1);

    KafkaBroker() {
        server.brokerProperties(Map.of("offsets.topic.num.partitions", "1", "group.initial.rebalance.delay.ms", "0"));
        server.brokerListProperty("unused"); // or a system property would lead all applications to the latest broker
        for (String setting : List.of("replication.factor", "min.isr", "num.partitions")) {
            server.brokerProperty("transaction.state.log." + setting, "1");
        }
        server.setAdminTimeout(120);
        server.afterPropertiesSet();
    }

    @Override
    public List<String> properties() {
        return List.of(
                "spring.kafka.bootstrap-servers=" + server.getBrokersAsString(),
                "spring.kafka.consumer.auto-offset-reset=earliest",
                "spring.kafka.consumer.group-id=${queue}");
    }

    @Override
    public SilentProxy newWire() {
        SilentProxy wire =
                new SilentProxy(URI.create("//" + server.getBrokersAsString()).getPort());
        wire.replaceInReplies(
                address(wire.target()), address(wire.port())); // or clients would go on to the broker itself
        return wire;
    }

    private static byte[] address(int port) {
        byte[] host = "localhost".getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(host.length + Integer.BYTES)
                .put(host)
                .putInt(port)
                .array();
    }

    @Override
    public String[] propertiesThrough(SilentProxy wire) {
        return new String[] {"spring.kafka.bootstrap-servers=localhost:" + wire.port()};
    }

    @Override
    public String backlog(int count) throws Exception {
        return backlog(count, 1);
    }

    String backlog(int count, int partitions) throws Exception {
        String topic = "orders-" + UUID.randomUUID();
        server.addTopics(new NewTopic(topic, partitions, (short) 1));
        Map<String, Object> settings =
                Map.of("bootstrap.servers", server.getBrokersAsString(), "max.in.flight.requests.per.connection", 1);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            List<Future<?>> sent = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, i % partitions, null, Integer.toString(i))));
            }
            for (Future<?> each : sent) {
                each.get();
            }
        }
        return topic;
    }

    /** Returns the offset of the first partition, in the group that is named after the topic, or zero if there is none. */
    long committedOffset(String topic) throws Exception {
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", server.getBrokersAsString()))) {
            var offsets = admin.listConsumerGroupOffsets(topic)
                    .partitionsToOffsetAndMetadata()
                    .get();
            return offsets.getOrDefault(new TopicPartition(topic, 0), new OffsetAndMetadata(0))
                    .offset();
        }
    }

    @Override
    public void close() {
        server.destroy();
    }
}
