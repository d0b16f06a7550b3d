package dev.highlander.components;

import dev.highlander.guide.Components;
import java.io.IOException;

/** An executor never runs a periodic task again once it has thrown. */
class ExecutorTest extends ComponentContract {
    public static void main(String[] args) throws IOException {
        ComponentNode node = new ComponentNode(args);
        node.run(Components.poller(ComponentNode.KEY, () -> node.handle("poll", ComponentNode::fail)));
    }
}
