package dev.highlander.listeners;

import dev.highlander.components.ComponentNode;
import dev.highlander.spring.ClusterSingleton;
import java.io.IOException;
import java.util.List;
import org.springframework.jms.annotation.JmsListener;

class JmsComponentTest extends SpringComponentContract {
    @Override
    protected List<String> startBroker() throws Exception {
        JmsBroker broker = new JmsBroker();
        closedAfterAll(broker::close);
        return withBacklog(broker);
    }

    /** Not a test here, because no handler can kill this container. */
    @Override
    protected void a_dead_component_stops_counting_as_running_and_is_restarted() {}

    public static void main(String[] args) throws IOException {
        run(Orders.class, args);
    }

    record Orders(ComponentNode node) {
        @JmsListener(destination = "${queue}")
        @ClusterSingleton("orders")
        void receive(String order) {
            handle(node, order);
        }
    }
}
