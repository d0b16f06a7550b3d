package dev.highlander.redis.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HeartbeatFeedTest {
    static final String LIFE = "highlander-run-other";
    private static final String OWN = "highlander-run-own";
    private static final String KEY = "highlander-key-relay";

    private final HeartbeatFeed hints = new HeartbeatFeed(Set.of(OWN));

    static Content heartbeat(long number) {
        return new Content("node", 1, number, 13, Map.of("lease", "10000", "seal", "s" + number));
    }

    private static Item item(String name, long number) {
        return new Item(name, "birth", "v" + number, heartbeat(number));
    }

    @BeforeEach
    void read() {
        hints.read(Stream.of(LIFE, OWN, KEY).map(name -> item(name, 2)).toList(), List.of());
    }

    @Test
    void the_next_heartbeat_of_another_node_needs_no_read_and_neither_does_the_known_one() {
        assertThat(hints.apply(LIFE + " v1 v2 2 s2")).contains(item(LIFE, 2));
        assertThat(hints.apply(LIFE + " v2 v3 3 s3")).contains(item(LIFE, 3));
    }

    @Test
    void any_other_hint_needs_a_read() {
        assertThat(List.of(
                        "",
                        OWN + " v2 v3 3 s3",
                        KEY + " v2 v3 3 s3",
                        LIFE + " v3 v4 4 s4",
                        LIFE + " v0 v1 1 s1",
                        LIFE + " v2 v3 soon s3"))
                .allSatisfy(hint -> assertThat(hints.apply(hint)).isEmpty());
    }

    @Test
    void a_heartbeat_with_a_text_is_not_plain() {
        Content said = new Content("node", 1, 3, 13, Map.of("lease", "10000", "seal", "s3", "said", "0\na text"));
        assertThat(HeartbeatFeed.isPlainHeartbeat(item(LIFE, 2), said)).isFalse();
    }
}
