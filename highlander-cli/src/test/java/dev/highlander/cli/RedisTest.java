package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.RedisServer;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.redis.RedisLocks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RedisTest {
    /** Returns all that a command prints, on one line. */
    private static String output(int status, String... words) {
        return InProcess.output(Map.of(), status, words);
    }

    @Test
    void schema_prints_the_rule_of_the_guide() throws Exception {
        String rule = output(0, "schema", "--database=redis", "--grant-to=app");

        assertThat(rule).isEqualTo("ACL SETUSER app " + RedisLocks.rights());
        assertThat(Files.readString(Path.of("../docs/redis.md"))).contains(rule + "\n");
        assertThat(output(64, "schema", "--database=valkey", "--grant-to=app on"))
                .contains("is not the name of a user");
        assertThat(Files.readString(Path.of("../docs/redis.md")))
                .contains(output(0, "schema", "--database=redis", "--job-output", "--grant-to=agent") + "\n");
        assertThat(output(64, "schema", "--database=redis", "--lease=5s")).contains("--lease has no meaning");
    }

    @Test
    void explain_promises_one_copy_and_names_what_it_assumes_of_the_servers() {
        assertThat(output(0, "explain", "--locks=redis-sentinel://127.0.0.1?master=main&servers=3"))
                .contains("never run at once", "unless 2 of them acknowledge");
        assertThat(output(0, "explain", "--locks=redis://127.0.0.1")).contains("never run at once", "servers=1");
        assertThat(output(0, "explain", "--locks=redis://127.0.0.1", "--lease=4s"))
                .contains("Two copies can run at once", "below 5 s");
    }

    @Test
    void explain_knows_of_listen_in_the_url() {
        String url = "--locks=redis://127.0.0.1?servers=1";

        assertThat(output(0, "explain", url + "&listen=auto:7000"))
                .contains("port 7000")
                .isEqualTo(output(0, "explain", url, "--listen=auto:7000"));
    }

    @Test
    void a_password_on_the_command_line_is_refused() {
        assertThat(output(64, "explain", "--locks=redis://:s3cret@127.0.0.1"))
                .contains("Put the URL into HIGHLANDER_LOCKS")
                .doesNotContain("s3cret");
    }

    @Test
    @Tag("thorough")
    void status_shows_where_a_singleton_runs_and_names_refused_writes_before_it_advises_to_forget() throws Exception {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        try (RedisServer server = RedisServer.start();
                Highlander node = Highlander.connect(LockSettings.of(server.url())
                        .node(Node.named("web-1"))
                        .lease(Lease.of(Duration.ofSeconds(8))))) {
            var _ = node.whenStuck(WhenStuck.REPORT).run("relay", term -> new CountDownLatch(1).await());

            await().atMost(Duration.ofSeconds(90))
                    .pollInterval(Duration.ofSeconds(2))
                    .untilAsserted(() -> assertThat(output(0, "status", "--locks=" + server.url()))
                            .contains("relay held web-1"));

            server.command("CONFIG", "SET", "min-replicas-to-write", "1");

            await().atMost(Duration.ofSeconds(90))
                    .pollInterval(Duration.ofSeconds(2))
                    .untilAsserted(() -> assertThat(output(0, "status", "--locks=" + server.url()))
                            .containsSubsequence("refuses writes", "NOREPLICAS", "forget"));
            server.command("CONFIG", "SET", "min-replicas-to-write", "0");
        }
    }
}
