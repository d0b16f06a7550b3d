package dev.highlander.listeners;

import dev.highlander.components.ComponentNode;
import dev.highlander.spring.ClusterSingleton;
import java.io.IOException;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;

/** Each poll has the rows 0 and 1. Only the first uses the database, because two waits for the pool would outlast the outage grace. */
class FlowComponentTest extends SpringComponentContract {
    /** Not a test here, because no handler can kill a poller. */
    @Override
    protected void a_dead_component_stops_counting_as_running_and_is_restarted() {}

    @Override
    int after(int number) {
        return 1 - number;
    }

    public static void main(String[] args) throws IOException {
        run(Orders.class, args);
    }

    static class Orders {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(ComponentNode node) {
            return IntegrationFlow.fromSupplier(
                            () -> List.of("0", "1"), adapter -> adapter.poller(Pollers.fixedDelay(100)))
                    .split()
                    .handle(row -> {
                        if (row.getPayload().equals("0")) {
                            handle(node, "0");
                        } else {
                            node.journal.add(node.name, "begin", "1");
                            node.journal.add(node.name, "end", "1");
                        }
                    })
                    .get();
        }
    }
}
