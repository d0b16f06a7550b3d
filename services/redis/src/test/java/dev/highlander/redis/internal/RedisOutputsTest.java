package dev.highlander.redis.internal;

import static dev.highlander.redis.internal.Fixture.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.RedisServer;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.OutputStore;
import dev.highlander.store.spi.Store;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The rights, the memory and the expiry of stored output. The contract covers the output itself. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class RedisOutputsTest {
    private static final Key KEY = Key.of("night backup");
    private static final String NAME = "highlander-output:default:night+backup";
    private static final byte[] CONTENT = new byte[10_000];

    @RegisterExtension
    final Fixture fixture = new Fixture();

    private static OutputStore outputs(Store store) {
        return store.outputs(Namespace.DEFAULT).orElseThrow();
    }

    private static void allow(RedisServer server, String rights) {
        server.command(("ACL SETUSER app on >x " + rights).split(" ", -1));
    }

    @Test
    void a_node_needs_further_rights_and_a_refusal_leaves_its_connection_open() {
        RedisServer server = fixture.server();
        allow(server, RedisProvider.RIGHTS);
        OutputStore outputs = outputs(fixture.store(server.url().replace("//", "//app:x@")));

        assertThat(failure(() -> outputs.read(KEY))).hasMessageContaining(RedisOutputs.READER + ".");
        assertThat(failure(() -> outputs.replace(KEY, "", "1-a", CONTENT))).hasMessageContaining(RedisOutputs.WRITER);
        List<String> connections = connections(server);
        allow(server, RedisOutputs.WRITER);

        assertThat(outputs.replace(KEY, "", "1-a", CONTENT)).isTrue();
        assertThat(outputs.replace(KEY, "", "1-b", CONTENT)).isFalse();
        assertThat(outputs.version(KEY)).isEqualTo("1-a");
        assertThat(outputs.read(KEY)).contains(CONTENT);
        assertThat(server.command("KEYS", "*")).as("no draft is left").isEqualTo(NAME);
        outputs.retain(List.of(KEY));
        outputs.remove(KEY);
        assertThat(connections(server)).hasSize(1).isEqualTo(connections);
    }

    private static List<String> connections(RedisServer server) {
        return server.command("CLIENT", "LIST")
                .lines()
                .filter(line -> line.contains("user=app"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    @Test
    void output_expires_and_leaves_memory_for_heartbeats() {
        RedisServer server = fixture.server();
        Store store = fixture.store(server.url());
        OutputStore outputs = outputs(store);
        long days29 = Duration.ofDays(29).toSeconds();

        assertThat(outputs.replace(KEY, "", "1-a", CONTENT)).isTrue();
        assertThat(Long.parseLong(server.command("TTL", NAME))).isGreaterThan(days29);
        server.command("EXPIRE", NAME, "1000");
        outputs.retain(List.of(KEY));
        assertThat(Long.parseLong(server.command("TTL", NAME))).isGreaterThan(days29);

        server.command("CONFIG", "SET", "maxmemory", "3mb");
        assertThat(failure(() -> {
                    for (int i = 0; i < 1000; i++) {
                        assertThat(outputs.replace(Key.of("job-" + i), "", "1-a", CONTENT))
                                .isTrue();
                    }
                }))
                .hasMessageContaining("too little free memory");
        assertThat(store.create(Store.LOCKS, "a", Fixture.content("x"))).isPresent();
        assertThat(Long.parseLong(server.info("used_memory"))).isLessThan(3 * 1024 * 1024 * 9 / 10);
    }
}
