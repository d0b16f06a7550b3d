package dev.highlander.cli.alerts;

import dev.highlander.embedded.Scrape;
import java.time.Duration;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/** A real node with one singleton. Its child runs until the test ends it. */
interface ScrapedNode {
    String KEY = "relay";

    Scrape scrape();

    /** Lets the child end by itself, with 0 for no failure. If no child runs, the next one ends at once. */
    void endChild(int status) throws Exception;

    /** Begins an orderly stop of the node. */
    void stop() throws Exception;

    /** Ends the node and its child after the test. */
    void discard() throws Exception;

    default Scrape await(Predicate<Scrape> wanted) {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(400))
                .until(this::scrape, wanted);
    }

    /** Waits until the node is connected and its singleton is in {@code state}. */
    default Scrape await(String state) {
        return await(scrape -> scrape.isIn(state) && scrape.sum("highlander_ready") == 1);
    }
}
