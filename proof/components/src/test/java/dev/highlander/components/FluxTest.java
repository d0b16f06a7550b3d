package dev.highlander.components;

import dev.highlander.guide.FluxLoop;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import reactor.core.publisher.Flux;

@Tag("drills")
class FluxTest extends ComponentContract {
    public static void main(String[] args) throws IOException {
        ComponentNode node = new ComponentNode(args);
        Flux<Long> messages = Flux.interval(Duration.ofSeconds(1)).onBackpressureLatest();
        node.run(FluxLoop.of(ComponentNode.KEY, messages, number -> node.handle("" + number, ComponentNode::fail)));
    }
}
