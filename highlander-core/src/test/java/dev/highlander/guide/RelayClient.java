package dev.highlander.guide;

import dev.highlander.Highlander;
import dev.highlander.Location;
import dev.highlander.Locator;
import java.net.URI;
import java.time.Duration;

class RelayClient implements AutoCloseable {
    private final Locator relay;

    RelayClient(Highlander highlander) {
        relay = highlander.locate("mail-relay");
    }

    URI queue() throws InterruptedException {
        return relay.await(where -> where.isRunning() && where.address().isPresent(), Duration.ofSeconds(30))
                .flatMap(Location::address)
                .orElseThrow(() -> new IllegalStateException("No node runs the mail relay at a known address."))
                .resolve("/queue");
    }

    @Override
    public void close() {
        relay.close();
    }
}
