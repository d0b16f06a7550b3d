package dev.highlander.redis.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.compatibility.Promises;
import dev.highlander.embedded.RedisServer;
import dev.highlander.lock.Key;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import dev.highlander.spi.OutputStore;
import dev.highlander.store.internal.protocol.SampleRecords;
import dev.highlander.store.internal.session.Shelf;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import dev.highlander.testkit.ManualTime;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import tools.jackson.databind.ObjectMapper;

/** The keys, fields and values that nodes write into Redis. */
class PromisedRedisTest {
    private static final String ID = "00112233-4455-6677-8899-aabbccddeeff";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ObjectMapper mapper = new ObjectMapper();
    private final SortedSet<String> lines = new TreeSet<>();

    @Test
    void versions_read_each_others_values() throws Exception {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        try (RedisServer server = RedisServer.start();
                Store store = connect(server);
                Jedis redis = new Jedis("127.0.0.1", server.port(), (int) TIMEOUT.toMillis())) {
            for (Item sample : SampleRecords.all().values()) {
                Item stored = store.create(Store.LOCKS, sample.name(), sample.content())
                        .orElseThrow();
                assertThat(stored.content()).isEqualTo(sample.content());
                addAll(redis);
                assertThat(store.delete(Store.LOCKS, stored)).isTrue();
            }
            ManualTime time = ManualTime.create();
            assertThat(Shelf.notes(() -> store, Namespace.DEFAULT, time).replace(ID, "", "a note"))
                    .isTrue();
            assertThat(Shelf.jobs(() -> store, Namespace.DEFAULT, time).replace(ID, "", "a record"))
                    .isTrue();
            assertThat(Shelf.jobs(() -> store, Namespace.DEFAULT, time).replaceKeyRecord(ID, "", "about keys"))
                    .isTrue();
            OutputStore outputs = store.outputs(Namespace.DEFAULT).orElseThrow();
            assertThat(outputs.replace(Key.of("mail relay"), "", ID, "output".getBytes(UTF_8)))
                    .isTrue();
            addAll(redis);
        }
        Promises.in("redis.txt").areExactly(lines);
    }

    private static Store connect(RedisServer server) {
        return ((RedisService) LockServices.of(Context.PLAIN).find(LockSettings.of(server.url()))).store(TIMEOUT);
    }

    private void addAll(Jedis redis) throws NoSuchAlgorithmException {
        for (String key : redis.keys("*")) {
            if (redis.type(key).equals("string")) {
                lines.add(key + " " + mapper.writeValueAsString(redis.get(key)));
                continue;
            }
            for (String field : redis.hkeys(key)) {
                boolean isRecord = !field.startsWith(".");
                lines.add(key + " "
                        + (isRecord ? describe(field, redis.hget(key, field)) : field.replaceAll("\\d+", "NUMBER")));
            }
        }
    }

    /** A value is a checksum and an array: two random ids, four fixed parts, and then the facts in any order. */
    private String describe(String field, String value) throws NoSuchAlgorithmException {
        String array = value.substring(value.indexOf(' ') + 1);
        byte[] checksum = MessageDigest.getInstance("SHA-1").digest((field + array).getBytes(UTF_8));
        assertThat(value).startsWith(HexFormat.of().formatHex(checksum) + " ");
        List<String> parts = List.of(mapper.readValue(array, String[].class));
        Map<String, String> facts = new TreeMap<>();
        for (int i = 6; i < parts.size(); i += 2) {
            facts.put(parts.get(i), parts.get(i + 1));
        }
        return field + " " + mapper.writeValueAsString(parts.subList(2, 6)) + " " + mapper.writeValueAsString(facts);
    }
}
