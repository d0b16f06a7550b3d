package dev.highlander.listeners;

import dev.highlander.components.ComponentNode;
import dev.highlander.spring.ClusterSingleton;
import java.io.IOException;
import java.util.List;
import org.springframework.kafka.annotation.KafkaListener;

class KafkaComponentTest extends SpringComponentContract {
    @Override
    protected List<String> startBroker() throws Exception {
        return withBacklog(closedAfterAll(new KafkaBroker()));
    }

    public static void main(String[] args) throws IOException {
        run(Orders.class, args);
    }

    record Orders(ComponentNode node) {
        @KafkaListener(topics = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order) {
            handle(node, order);
        }
    }
}
