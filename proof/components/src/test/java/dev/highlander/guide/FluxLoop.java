package dev.highlander.guide;

import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;

public class FluxLoop {
    public static <T> ChildSpec of(String key, Flux<T> messages, Consumer<T> handler) {
        ChildSpec loop = ChildSpec.task(key, () -> {
            try (Stream<T> stream = messages.toStream(1)) { // closing it cancels the subscription
                stream.takeWhile(message -> !Thread.interrupted()).forEach(handler);
            }
        });
        return loop.shutdown(Shutdown.grace(Duration.ofSeconds(25))).outageGrace(Duration.ofSeconds(40));
    }
}
