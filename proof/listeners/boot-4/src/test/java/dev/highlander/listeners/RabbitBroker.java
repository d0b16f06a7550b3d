package dev.highlander.listeners;

import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Assumptions;

/** The {@code rabbitmq-server} on the PATH, with a name server of its own. */
final class RabbitBroker implements Broker, AutoCloseable {
    private final ConnectionFactory connections = new ConnectionFactory();
    private final List<Process> processes = new ArrayList<>();

    RabbitBroker(Path folder) throws IOException {
        Programs.missing("rabbitmq-server", "epmd").ifPresent(Assumptions::abort);
        connections.setHost("127.0.0.1");
        connections.setPort(Ports.take());
        ProcessBuilder builder = new ProcessBuilder()
                .redirectErrorStream(true)
                .redirectOutput(Path.of("target/rabbitmq.log").toFile());
        Map<String, String> settings = builder.environment();
        settings.put("HOME", folder.toString());
        settings.put("ERL_EPMD_ADDRESS", "127.0.0.1");
        settings.put("ERL_EPMD_PORT", Integer.toString(Ports.take()));
        settings.put("RABBITMQ_NODENAME", "highlander@localhost");
        settings.put("RABBITMQ_NODE_IP_ADDRESS", "127.0.0.1");
        settings.put("RABBITMQ_NODE_PORT", Integer.toString(connections.getPort()));
        settings.put("RABBITMQ_DIST_PORT", Integer.toString(Ports.take()));
        settings.put(
                "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS",
                "+S 1 +sbwt none +sbwtdcpu none +sbwtdio none -kernel inet_dist_use_interface {127,0,0,1}");
        for (String file : List.of("MNESIA_BASE", "LOG_BASE", "ENABLED_PLUGINS_FILE", "CONFIG_FILE", "CONF_ENV_FILE")) {
            settings.put("RABBITMQ_" + file, folder.resolve(file).toString());
        }
        processes.add(builder.command("epmd").start());
        processes.add(builder.command("rabbitmq-server").start());
    }

    void awaitReady() {
        await().atMost(Duration.ofMinutes(3)).ignoreExceptions().untilAsserted(() -> backlog(0));
    }

    @Override
    public List<String> properties() {
        return List.of("spring.rabbitmq.host=127.0.0.1", "spring.rabbitmq.port=" + connections.getPort());
    }

    @Override
    public SilentProxy newWire() {
        return new SilentProxy(connections.getPort());
    }

    @Override
    public String[] propertiesThrough(SilentProxy wire) {
        return new String[] {"spring.rabbitmq.port=" + wire.port()};
    }

    @Override
    public String backlog(int count) throws Exception {
        return backlog(count, Map.of());
    }

    String backlog(int count, Map<String, Object> arguments) throws Exception {
        String queue = "orders-" + UUID.randomUUID();
        try (var connection = connections.newConnection();
                var channel = connection.createChannel()) {
            channel.queueDeclare(queue, true, false, false, arguments);
            channel.confirmSelect();
            for (int i = 0; i < count; i++) {
                channel.basicPublish(
                        "",
                        queue,
                        MessageProperties.TEXT_PLAIN,
                        Integer.toString(i).getBytes(StandardCharsets.UTF_8));
            }
            channel.waitForConfirmsOrDie();
        }
        return queue;
    }

    @Override
    public void close() {
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }
}
