package dev.highlander.redis.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.spi.Explanation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RedisUrlTest {
    private static RedisUrl read(LockSettings settings) {
        return new RedisUrl(settings, null);
    }

    private static RedisUrl read(String url) {
        return read(LockSettings.of(url));
    }

    @Test
    void a_url_names_its_server_without_its_log_in() {
        RedisUrl url = read("rediss://app:a%40b@c/d+:e@[::1]/2?servers=3");

        assertThat(url).hasToString("Redis at [::1]:6379/2");
        assertThat(url.login()).containsExactly("app", "a@b@c/d+:e");
        assertThat(url.tls).isPresent();
        assertThat(url.hasSecret).isTrue();
        assertThat(read("valkey://secret@my_cache:7000/").login()).containsExactly("secret");
        assertThat(read("redis://:secret@cache").login()).containsExactly("secret");
        assertThat(read("redis://cache").tls).isEmpty();
    }

    @Test
    void a_url_may_name_sentinels() {
        RedisUrl url = read("redis-sentinel://a,b:5000?master=main&servers=3&sentinel-password=secret");

        assertThat(url).hasToString("Redis \"main\" of the Sentinels at a:26379,b:5000");
        assertThat(url.login()).isEmpty();
        assertThat(url.sentinelLogin).containsExactly("secret");
        assertThat(url.hasSecret).isTrue();
    }

    @Test
    void a_password_may_be_in_a_file(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("password"), "secret\n");

        RedisUrl url = read(LockSettings.of("redis://app:@cache").set("password-file", file.toString()));

        assertThat(url.login()).containsExactly("app", "secret");
        Files.writeString(file, "rotated");
        assertThat(url.login()).containsExactly("app", "rotated");
        Files.delete(file);
        assertThat(url.login()).containsExactly("app", "rotated");
        assertThat(url.hasSecret).isFalse();
    }

    @Test
    void a_wrong_url_is_refused_with_a_remedy_and_without_its_password() {
        Map.ofEntries(
                        Map.entry("redis:", "Write it as"),
                        Map.entry("redis://app:hunter2", "Write it as"),
                        Map.entry("redis://app:hun?hunter2@cache", "%3F"),
                        Map.entry("redis://app:hunter2%@cache", "%25"),
                        Map.entry("redis://:hunter2@cache:99999", "Write it as"),
                        Map.entry("redis://:hunter2@cache/main", "Write it as"),
                        Map.entry("redis://:hunter2@cache?password=other", "Give it once"),
                        Map.entry("redis://:hunter2@cache?servers=0", "such as 1 or 3"),
                        Map.entry("redis://:hunter2@cache?server=1", "has no setting"),
                        Map.entry("redis://cache?servers=1?password=hunter2", "has the value"),
                        Map.entry("redis://cache?servers=1&password:hunter2", "has no setting"),
                        Map.entry("redis://app@cache?password=hunter2", "write a colon after the name"),
                        Map.entry("redis://:hunter2@a,b", "Redis Cluster is not supported"),
                        Map.entry("redis://:hunter2@cache?ca-file=ca.pem", "no effect without TLS"),
                        Map.entry("rediss://:hunter2@cache?ca-file=missing.pem", "missing.pem"),
                        Map.entry("redis-sentinel://:hunter2@a", "master=mymaster"),
                        Map.entry("redis-sentinel://a?master=m&sentinel-password=a&hunter2", "%26"),
                        Map.entry("redis-sentinel://:hunter2@a?master=m&servers=1", "servers=3"))
                .forEach((url, remedy) -> assertThatIllegalArgumentException()
                        .as(url)
                        .isThrownBy(() -> Fixture.service(url))
                        .withMessageContaining(remedy)
                        .withMessageNotContaining("hunter2"));
    }

    @Test
    void a_wrong_listen_is_refused_before_any_connection() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fixture.service("redis://cache?servers=1&listen=yes"))
                .withMessageContainingAll("listen", "auto");
    }

    @Test
    void the_explanation_has_both_times_after_a_kill_if_the_node_listens() {
        Explanation explanation = Fixture.service("redis://cache?servers=1&listen=auto")
                .explain(Fixture.LEASE, new Explanation.Stop(Duration.ZERO, false, true), Optional.empty());

        assertThat(explanation.cases())
                .filteredOn(each -> each.id().equals("crash"))
                .singleElement()
                .satisfies(
                        crash -> assertThat(crash.next()).startsWith("at once").endsWith("otherwise 20 s"));
    }

    @Test
    void without_servers_two_copies_are_possible_only_if_the_lease_is_too_short_for_a_halt() {
        RedisService unstated = Fixture.service("redis://cache");
        Lease brief = Lease.of(Duration.ofMillis(4_999));
        Explanation.Stop stop = new Explanation.Stop(Duration.ZERO, false, false);

        assertThat(unstated.guarantee(Lease.of(Duration.ofSeconds(5))).neverTwo())
                .isTrue();
        assertThat(unstated.explain(Fixture.LEASE, stop, Optional.empty()).assumptions())
                .anyMatch(each -> each.contains("servers=1"));
        assertThat(unstated.guarantee(brief).neverTwo()).isFalse();
        assertThat(unstated.guarantee(brief).bounds().overlap()).isEmpty();
        assertThat(Fixture.service("redis://cache?servers=1").guarantee(brief).neverTwo())
                .isTrue();
    }

    @Test
    void a_node_needs_the_number_of_servers_behind_sentinels() {
        RedisService sentinels = Fixture.service("redis-sentinel://127.0.0.1?master=main");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> sentinels.open(Node.named("a"), Fixture.LEASE))
                .withMessageContainingAll("two copies", "servers=3", "servers=2");
    }
}
