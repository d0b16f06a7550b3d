package dev.highlander.components;

import dev.highlander.guide.Components;
import dev.highlander.supervisor.ChildSpec;
import java.util.concurrent.Executors;
import org.apache.camel.CamelContext;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.impl.DefaultCamelContext;

/** Camel's own timeouts for a stop are shorter than the slow work. */
class CamelTest extends ComponentContract {
    public static void main(String[] args) throws Exception {
        ComponentNode node = new ComponentNode(args);
        CamelContext camel = new DefaultCamelContext();
        camel.getShutdownStrategy().setTimeout(2);
        camel.getExecutorServiceManager().setShutdownAwaitTermination(1000);
        ChildSpec route = route(ComponentNode.KEY, camel, node);
        camel.start();
        node.run(route);
    }

    static ChildSpec route(String id, CamelContext camel, ComponentNode node) throws Exception {
        RouteBuilder.addRoutes(
                camel,
                routes -> routes.from("scheduler:" + id + "?initialDelay=0&delay=1000")
                        .routeId(id)
                        .autoStartup(false)
                        .process(Components.withoutErrors(exchange -> node.handle(id, () -> die(id, camel)))));
        return Components.route(id, camel);
    }

    /** Other code stops the route without waiting for this exchange, which then ends with an error. */
    private static void die(String id, CamelContext camel) {
        var _ = Executors.newSingleThreadExecutor().submit(() -> {
            camel.getRouteController().stopRoute(id);
            return null;
        });
        ComponentNode.block(12);
        throw new StackOverflowError();
    }
}
