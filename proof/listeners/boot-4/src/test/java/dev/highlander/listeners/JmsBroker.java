package dev.highlander.listeners;

import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.Ports;
import jakarta.jms.Session;
import java.net.URI;
import java.util.List;
import java.util.UUID;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;

/** ActiveMQ Classic, in the JVM of the tests. */
public final class JmsBroker implements Broker {
    private final BrokerService server = new BrokerService();
    private final String url = "tcp://127.0.0.1:" + Ports.take();

    public JmsBroker() throws Exception {
        server.setBrokerName("broker-" + UUID.randomUUID());
        server.setPersistent(false);
        server.setUseJmx(false);
        server.setUseShutdownHook(false);
        server.setDataDirectory("target/activemq");
        server.addConnector(url);
        server.start();
    }

    @Override
    public List<String> properties() {
        return List.of("spring.activemq.broker-url=" + url);
    }

    @Override
    public SilentProxy newWire() {
        return new SilentProxy(URI.create(url).getPort());
    }

    @Override
    public String[] propertiesThrough(SilentProxy wire) {
        return new String[] {
            "spring.activemq.broker-url=tcp://127.0.0.1:" + wire.port() + "?wireFormat.maxInactivityDuration=0",
            "spring.activemq.close-timeout=1h"
        };
    }

    @Override
    public String backlog(int count) throws Exception {
        String queue = "orders-" + UUID.randomUUID();
        try (var connection = new ActiveMQConnectionFactory(url).createConnection()) {
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var producer = session.createProducer(session.createQueue(queue));
            for (int i = 0; i < count; i++) {
                producer.send(session.createTextMessage(Integer.toString(i)));
            }
        }
        return queue;
    }

    boolean hasConsumer(String queue) throws Exception {
        return !server.getDestination(new ActiveMQQueue(queue)).getConsumers().isEmpty();
    }

    void close() throws Exception {
        server.stop();
    }
}
