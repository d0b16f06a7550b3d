package dev.highlander.components;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.components.ComponentNode.Next;
import dev.highlander.components.Journal.Line;
import dev.highlander.guide.Components;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.supervisor.SupervisorSpec;
import org.apache.camel.CamelContext;
import org.apache.camel.impl.DefaultCamelContext;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** One wrapped tree of an executor, Quartz and two routes of one Camel context. Whichever of them comes first takes an order. */
class TreeTest extends ComponentContract {
    public static void main(String[] args) throws Exception {
        ComponentNode node = new ComponentNode(args);
        CamelContext camel = new DefaultCamelContext();
        SupervisorSpec tree = Supervisor.oneForOne(
                Components.poller("poller", () -> node.handle("poller", ComponentNode::fail)),
                QuartzTest.scheduler("quartz", node),
                CamelTest.route("fetch", camel, node),
                CamelTest.route("store", camel, node));
        camel.start();
        Highlander highlander = node.connect();
        Supervisor.oneForOne(highlander.wrap(ChildSpec.tree(ComponentNode.KEY, tree)))
                .start();
        node.obey(highlander.singletons().get(0));
    }

    /** The tree restarts it, so the key stays. */
    @Test
    @Order(40)
    @Override
    protected void a_dead_component_stops_counting_as_running_and_is_restarted() throws Exception {
        Line death = order(Next.FATAL);
        Line line = death;
        for (String event : new String[] {"end", "begin", "begin"}) {
            do {
                line = awaitLine(line.number(), event, any -> true);
                assertThat(line.number() - death.number())
                        .as("lines of its siblings")
                        .isLessThan(1000);
            } while (!line.work().equals(death.work()));
        }

        assertThat(line.node()).isEqualTo(death.node());
    }
}
