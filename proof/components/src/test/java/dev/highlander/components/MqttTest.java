package dev.highlander.components;

import dev.highlander.drills.NodeProcess;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.Programs;
import dev.highlander.guide.Components;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;

/** Paho closes its connection if its handler throws. The broker is Mosquitto, which listens only on loopback by default. */
@Tag("drills")
class MqttTest extends ComponentContract {
    @Override
    protected List<String> startBroker() throws Exception {
        Programs.missing("mosquitto").ifPresent(Assumptions::abort);
        int port = Ports.take();
        String url = "tcp://127.0.0.1:" + port;
        closedAfterAll(
                NodeProcess.start("mosquitto", Path.of("target", "mosquitto"), List.of("mosquitto", "-p", "" + port)));
        MqttClient sender = new MqttClient(url, "sender", new MemoryPersistence());
        Awaitility.await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(sender::connect);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        closedAfterAll(timer::shutdownNow);
        var _ = timer.scheduleWithFixedDelay(() -> send(sender), 0, 1, TimeUnit.SECONDS);
        return List.of(url);
    }

    private static void send(MqttClient sender) {
        try {
            sender.publish("orders", new MqttMessage());
        } catch (MqttException e) {
            throw new IllegalStateException(e);
        }
    }

    public static void main(String[] args) throws IOException {
        ComponentNode node = new ComponentNode(args);
        node.run(Components.mqtt(ComponentNode.KEY, node.arguments.get(0), "orders", new MqttCallback() {
            @Override
            public void messageArrived(String topic, MqttMessage message) {
                node.handle("" + message.getId(), ComponentNode::fail);
            }

            @Override
            public void connectionLost(Throwable cause) {}

            @Override
            public void deliveryComplete(IMqttDeliveryToken token) {}
        }));
    }
}
