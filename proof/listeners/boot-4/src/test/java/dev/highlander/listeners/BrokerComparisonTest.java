package dev.highlander.listeners;

import static dev.highlander.listeners.ListenerContract.soon;

import dev.highlander.components.Journal;
import dev.highlander.drills.JavaCommand;
import dev.highlander.drills.NodeProcess;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.spring.ClusterSingleton;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.kafka.annotation.KafkaListener;

/**
 * Measures the same listener with and without the annotation, with the locks in Postgres. For the throughput, an empty handler works
 * through a backlog. For the takeover, the working one of two processes is killed.
 */
@Tag("drills")
@Timeout(1800)
class BrokerComparisonTest {
    private static final int ROUNDS = 101;
    private static final int WARM_UP_ROUNDS = 40;

    @AutoClose
    private final PostgresServer locks = PostgresServer.start(18);

    @TempDir
    private Path folder;

    @Test
    void throughput_on_kafka() throws Exception {
        int perRound = 5000;
        try (KafkaBroker broker = new KafkaBroker()) {
            String topic = broker.backlog(perRound * (WARM_UP_ROUNDS + ROUNDS));
            compare(
                    PlainKafka.class,
                    AnnotatedKafka.class,
                    perRound,
                    () -> settings(broker, "queue=" + topic, "spring.kafka.consumer.group-id=" + UUID.randomUUID()));
        }
    }

    @Test
    void throughput_on_rabbit() throws Exception {
        int perRound = 1000;
        try (RabbitBroker broker = new RabbitBroker(folder)) {
            broker.awaitReady();
            compare(
                    PlainRabbit.class,
                    AnnotatedRabbit.class,
                    perRound,
                    () -> settings(broker, "queue=" + broker.backlog(perRound * (WARM_UP_ROUNDS + ROUNDS))));
        }
    }

    @Test
    void takeover_on_kafka() throws Exception {
        try (KafkaBroker broker = new KafkaBroker()) {
            for (Class<?> listener : List.of(PlainKafka.class, AnnotatedKafka.class)) {
                // With larger polls, the second process would not have joined the group before the kill.
                printTakeover(
                        listener,
                        settings(broker, "queue=" + broker.backlog(5000), "spring.kafka.consumer.max-poll-records=5"));
            }
        }
    }

    @Test
    void takeover_on_rabbit() throws Exception {
        try (RabbitBroker broker = new RabbitBroker(folder)) {
            broker.awaitReady();
            printTakeover(
                    PlainRabbit.class,
                    settings(broker, "queue=" + broker.backlog(5000, Map.of("x-single-active-consumer", true))));
            printTakeover(AnnotatedRabbit.class, settings(broker, "queue=" + broker.backlog(5000)));
        }
    }

    private List<String> settings(Broker broker, String... more) {
        return Stream.of(broker.properties(), List.of("highlander.url=" + locks.url()), List.of(more))
                .flatMap(List::stream)
                .toList();
    }

    private static void compare(Class<?> plain, Class<?> annotated, int perRound, Callable<List<String>> backlog)
            throws Exception {
        Rounds without = new Rounds(perRound);
        Rounds with = new Rounds(perRound);
        List<Double> plainRates = new ArrayList<>();
        List<Double> percentages = new ArrayList<>();
        ConfigurableApplicationContext first = start(plain, backlog.call(), without);
        ConfigurableApplicationContext second = start(annotated, backlog.call(), with);
        try (first;
                second) {
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                double plainRate = without.messagesPerSecond();
                double annotatedRate = with.messagesPerSecond();
                if (round >= 0) {
                    plainRates.add(plainRate);
                    percentages.add(100 * annotatedRate / plainRate);
                }
            }
        }
        System.out.printf(
                "%s: %s %% of %s messages a second%n",
                annotated.getSimpleName(), summary(percentages), summary(plainRates));
    }

    private static String summary(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return String.format(
                Locale.ROOT,
                "%.0f (quartiles %.0f and %.0f)",
                sorted.get(ROUNDS / 2),
                sorted.get(ROUNDS / 4),
                sorted.get(3 * ROUNDS / 4));
    }

    /** A handler that works only during its rounds. These are short and alternate, so that a changing load hits both listeners alike. */
    private static final class Rounds implements Work {
        private final Semaphore turns = new Semaphore(0);
        private final BlockingQueue<Double> rates = new LinkedBlockingQueue<>();
        private final int perRound;
        private int handled;
        private long beganNanos;

        Rounds(int perRound) {
            this.perRound = perRound;
        }

        double messagesPerSecond() throws InterruptedException {
            turns.release();
            return rates.take();
        }

        @Override
        public void run() {
            if (handled % perRound == 0) {
                turns.acquireUninterruptibly();
                beganNanos = System.nanoTime();
            }
            if (++handled % perRound == 0) {
                rates.add(perRound * 1e9 / (System.nanoTime() - beganNanos));
            }
        }
    }

    private void printTakeover(Class<?> listener, List<String> settings) throws IOException {
        Path file = Files.createTempFile(folder, "journal", "");
        Journal journal = new Journal(file);
        Map<String, NodeProcess> nodes = new HashMap<>();
        try {
            for (String name : List.of("a", "b")) {
                List<String> arguments = Stream.concat(
                                Stream.of(name, file.toString(), listener.getName()), settings.stream())
                        .toList();
                nodes.put(
                        name,
                        NodeProcess.start(
                                name,
                                folder.resolve(listener.getSimpleName() + name),
                                JavaCommand.of(getClass(), arguments)));
            }
            soon().until(() -> journal.lines().stream()
                            .filter(line -> line.event().equals("ready"))
                            .count()
                    == 2);
            int ready = journal.lines().size();
            soon().until(() -> journal.lines().size() > ready + 150);
            String holder = lastNode(journal);
            nodes.get(holder).signal("KILL");
            long killed = System.nanoTime();
            soon().until(() -> !lastNode(journal).equals(holder));
            System.out.printf(
                    Locale.ROOT,
                    "%s: takeover after %.1f s%n",
                    listener.getSimpleName(),
                    (System.nanoTime() - killed) / 1e9);
        } finally {
            nodes.values().forEach(NodeProcess::close);
        }
    }

    private static String lastNode(Journal journal) throws IOException {
        List<Journal.Line> lines = journal.lines();
        return lines.get(lines.size() - 1).node();
    }

    public static void main(String[] args) throws ClassNotFoundException {
        Journal journal = new Journal(Path.of(args[1]));
        start(Class.forName(args[2]), List.of(args).subList(3, args.length), () -> {
            journal.add(args[0], "begin", "-");
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        });
        journal.add(args[0], "ready", "-");
    }

    private static ConfigurableApplicationContext start(Class<?> listener, List<String> settings, Work work) {
        return new SpringApplicationBuilder(ListenerContract.Application.class, listener)
                .properties(settings.toArray(String[]::new))
                .properties(
                        "spring.main.banner-mode=off",
                        "highlander.enabled=" + listener.getSimpleName().startsWith("Annotated"))
                .initializers(context -> context.getBeanFactory().registerSingleton("work", work))
                .run();
    }

    interface Work {
        void run();
    }

    record PlainKafka(Work work) {
        @KafkaListener(topics = "${queue}")
        void receive(String order) {
            work.run();
        }
    }

    record AnnotatedKafka(Work work) {
        @KafkaListener(topics = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order) {
            work.run();
        }
    }

    record PlainRabbit(Work work) {
        @RabbitListener(queues = "${queue}")
        void receive(String order) {
            work.run();
        }
    }

    record AnnotatedRabbit(Work work) {
        @RabbitListener(queues = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order) {
            work.run();
        }
    }
}
