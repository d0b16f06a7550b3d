package dev.highlander.redis.internal;

import static dev.highlander.redis.internal.Fixture.content;
import static dev.highlander.redis.internal.Fixture.failure;
import static dev.highlander.store.spi.Store.LOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.Ports;
import dev.highlander.embedded.RedisServer;
import dev.highlander.embedded.ServerCertificate;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.LockSettings;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreException;
import dev.highlander.testkit.ManualTime;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import redis.clients.jedis.Protocol.Command;

@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class ServerSetUpTest {
    @RegisterExtension
    final Fixture fixture = new Fixture();

    private Problem refusal(String url) {
        StoreException failure = failure(() -> fixture.store(url).create(LOCKS, "a", content("x")));
        assertThat(failure.isRefusal()).as(failure.getMessage()).isTrue();
        return failure.problem();
    }

    private static String as(String login, RedisServer server) {
        return server.url().replace("//", "//" + login + "@");
    }

    @Test
    void a_user_needs_each_of_the_printed_rights_and_no_other() throws Exception {
        RedisServer server = fixture.server("user default off");
        RedisServer replica =
                fixture.server("replicaof 127.0.0.1 " + server.port(), "masteruser admin", "masterauth admin");
        Fixture.await(() -> replica.info("master_link_status").equals("up"));
        String url = as("app:p%40%3F%2F+:%25", server).replace("?servers=1", "/3?servers=2");
        List<String> rights = List.of(RedisProvider.RIGHTS.split(" "));

        allow(server, rights);
        useEveryCommand(url);
        assertThat(server.info("db3")).startsWith("keys=1");
        for (String right : rights) {
            allow(server, rights.stream().filter(each -> !each.equals(right)).toList());
            assertThat(failure(() -> useEveryCommand(url)).problem().code())
                    .as(right)
                    .isEqualTo(right.equals("+info") ? "NO_INFO" : "NO_RIGHT");
        }
    }

    private static void allow(RedisServer server, List<String> rights) {
        server.command(("ACL SETUSER app reset on >p@?/+:% " + String.join(" ", rights)).split(" ", -1));
        server.command("FLUSHALL");
        server.command("SCRIPT", "FLUSH");
    }

    private void useEveryCommand(String url) {
        Store store = fixture.store(url);
        store.writeAll(List.of(Fixture.creation("b"), Fixture.creation("c")));
        store.delete(LOCKS, store.create(LOCKS, "a", content("x")).orElseThrow());
        try {
            store.follow(new Store.Viewer() {
                @Override
                public void all(List<Item> items) {
                    store.close();
                }

                @Override
                public void changed(List<Item> items, List<String> deleted) {}
            });
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void a_wrong_or_missing_password_is_refused_and_never_quoted() {
        RedisServer server = fixture.server("requirepass right");

        assertThat(refusal(server.url()).code()).isEqualTo("LOGIN");
        assertThat(refusal(as(":hunter2", server)).toString())
                .endsWith("[LOGIN]")
                .doesNotContain("hunter2");
        assertThat(fixture.store(as(":right", server)).list(LOCKS)).isEmpty();
    }

    @Test
    void tls_checks_the_authority_the_host_and_the_client(@TempDir Path folder) throws Exception {
        ServerCertificate certificate = ServerCertificate.of(folder, "ip:127.0.0.1");
        Path ca = Files.writeString(folder.resolve("ca.pem"), certificate.certificate());
        int port = Ports.take();
        RedisServer server = fixture.server(
                "tls-port " + port,
                "tls-auth-clients no",
                "tls-cert-file " + ca,
                "tls-key-file " + Files.writeString(folder.resolve("key.pem"), certificate.key()));
        String rest = ":" + port + "?servers=1";

        assertThat(fixture.store("rediss://127.0.0.1" + rest + "&ca-file=" + ca).create(LOCKS, "a", content("x")))
                .isPresent();
        assertThat(refusal("rediss://127.0.0.1" + rest).code()).isEqualTo("CERTIFICATE");
        assertThat(refusal("rediss://localhost" + rest + "&ca-file=" + ca).code())
                .isEqualTo("CERTIFICATE");
        server.command("CONFIG", "SET", "tls-auth-clients", "yes");
        for (int i = 0; i < 5; i++) { // the server hangs up during or after the handshake
            assertThat(refusal("rediss://127.0.0.1" + rest + "&ca-file=" + ca).code())
                    .isEqualTo("CLIENT_CERTIFICATE");
        }
    }

    @Test
    void a_sentinel_that_is_down_is_skipped_and_the_next_one_may_have_a_password() {
        RedisServer server = fixture.server();
        RedisServer sentinel = fixture.closing(RedisServer.startSentinel(
                "requirepass watch", "sentinel monitor main 127.0.0.1 " + server.port() + " 1"));
        String down = "127.0.0.1:" + Ports.take();
        String one = "redis-sentinel://127.0.0.1:" + sentinel.port();

        Store visitor = fixture.closing(Fixture.service(one + "," + down + "?master=main&sentinel-password=watch")
                .storeOfVisit(Fixture.TIMEOUT));
        assertThat(visitor.list(LOCKS)).isEmpty();
        assertThat(refusal(one + "?servers=3&master=main").remedy()).contains("sentinel-password");
        assertThat(refusal(one + "," + down + "?servers=3&master=other&sentinel-password=watch")
                        .code())
                .isEqualTo("UNKNOWN_MASTER");
        assertThat(refusal(one.replace("//", "//" + down + ",") + "?servers=3&master=other&sentinel-password=watch")
                        .code())
                .isEqualTo("UNKNOWN_MASTER");
    }

    @Test
    void redis_cluster_is_refused() {
        RedisServer server = fixture.server("cluster-enabled yes", "cluster-port " + Ports.take());
        assertThat(refusal(server.url()).code()).isEqualTo("REDIS_CLUSTER");

        server.command("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        Fixture.await(() -> server.command("CLUSTER", "INFO").contains("cluster_state:ok"));

        assertThat(refusal(server.url()).code()).isEqualTo("REDIS_CLUSTER");
    }

    @Test
    void a_replica_is_refused_and_so_is_a_primary_with_more_servers_than_stated() {
        RedisServer primary = fixture.server();
        RedisServer replica = fixture.server("replicaof 127.0.0.1 " + primary.port());
        Fixture.await(() -> primary.info("slave0").contains("state=online"));

        assertThat(refusal(replica.url()).code()).isEqualTo("REPLICA");
        Problem tooMany = refusal(primary.url());
        assertThat(tooMany.code()).isEqualTo("MORE_SERVERS");
        assertThat(tooMany.what()).contains("2 servers");
    }

    @Test
    void without_servers_a_node_that_first_meets_replication_stays_refused_after_a_failover() {
        RedisServer primary = fixture.server();
        RedisServer replica = fixture.server("replicaof 127.0.0.1 " + primary.port());
        Fixture.await(() -> primary.info("slave0").contains("state=online"));
        Store atPrimary = fixture.store(withoutServers(primary));
        Store atReplica = fixture.store(withoutServers(replica));
        Store visitor = fixture.closing(Fixture.service(withoutServers(primary)).storeOfVisit(Fixture.TIMEOUT));

        assertThat(failure(() -> atPrimary.list(LOCKS)).problem().remedy()).contains("servers=2", "either server");
        assertThat(failure(() -> atReplica.list(LOCKS)).isRefusal()).isTrue();
        assertThat(visitor.list(LOCKS)).isEmpty();

        replica.command("REPLICAOF", "NO", "ONE");
        Fixture.await(() -> primary.info("connected_slaves").equals("0"));

        for (Store store : List.of(atPrimary, atReplica)) {
            Problem problem = failure(() -> store.list(LOCKS)).problem();
            assertThat(problem.code()).isEqualTo("SERVERS_MISSING");
            assertThat(store.mayPass(problem)).isFalse();
            assertThat(store.warnings()).isEmpty();
        }
    }

    @Test
    void without_servers_a_replica_that_attaches_later_stops_nothing() {
        RedisServer primary = fixture.server();
        Store store = fixture.store(withoutServers(primary));
        assertThat(store.list(LOCKS)).isEmpty();

        fixture.server("replicaof 127.0.0.1 " + primary.port());
        Fixture.await(() -> primary.info("slave0").contains("state=online"));

        assertThat(store.create(LOCKS, "a", content("x"))).isPresent();
        assertThat(store.warnings()).map(Problem::code).contains("SERVERS_NOT_STATED");
    }

    /** The primary lets both wait for their copy. A backup asks for one as a replica does, but names no port. */
    @Test
    void without_servers_a_replica_counts_before_it_has_its_copy_but_a_backup_does_not() throws Exception {
        RedisServer primary = fixture.server("repl-diskless-sync yes", "repl-diskless-sync-delay 600");
        try (Socket backup = new Socket(InetAddress.getLoopbackAddress(), primary.port())) {
            backup.getOutputStream().write("REPLCONF capa eof\r\n".getBytes(StandardCharsets.US_ASCII));
            backup.getInputStream().skipNBytes("+OK\r\n".length());
            backup.getOutputStream().write("SYNC\r\n".getBytes(StandardCharsets.US_ASCII));
            Fixture.await(() -> primary.info("connected_slaves").equals("1"));
            assertThat(fixture.store(withoutServers(primary)).list(LOCKS)).isEmpty();

            fixture.server("replicaof 127.0.0.1 " + primary.port());
            Fixture.await(() -> primary.info("connected_slaves").equals("2"));

            assertThat(refusal(withoutServers(primary)).code()).isEqualTo("SERVERS_MISSING");
        }
    }

    private static String withoutServers(RedisServer server) {
        return "redis://127.0.0.1:" + server.port();
    }

    @Test
    void a_server_without_info_is_refused() {
        assertThat(refusal(fixture.server("rename-command INFO \"\"").url()).code())
                .isEqualTo("NO_INFO");
    }

    @Test
    void a_full_server_is_refused_until_it_has_room() {
        RedisServer server = fixture.server("maxmemory 1");
        assertThat(fixture.store(server.url()).mayPass(refusal(server.url()))).isTrue();
        assertThat(refusal(server.url()).code()).isEqualTo("OUT_OF_MEMORY");

        server.command("CONFIG", "SET", "maxmemory", "0");
        assertThat(fixture.store(server.url()).create(LOCKS, "b", content("x"))).isPresent();

        server.command("CONFIG", "SET", "maxmemory", "1");
        assertThat(refusal(server.url()).code()).isEqualTo("OUT_OF_MEMORY");
    }

    @Test
    void a_server_that_may_evict_any_key_works_with_a_warning() {
        Store store = fixture.store(fixture.server("maxmemory 100mb", "maxmemory-policy allkeys-lru")
                .url());

        assertThat(store.list(LOCKS)).isEmpty();
        assertThat(store.warning()).map(Problem::code).contains("EVICTION");
    }

    @Test
    void a_new_policy_is_noticed_and_no_warning_hides_another() {
        RedisServer server = fixture.server("maxmemory 100mb");
        ManualTime time = ManualTime.create();
        RedisUrl url = new RedisUrl(LockSettings.of("redis://127.0.0.1:" + server.port()), null);
        Store store = fixture.closing(new RedisStore(url, Fixture.TIMEOUT, time));
        assertThat(store.create("notes", "pause", content("x"))).isPresent();

        server.command("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
        server.command("DEL", "highlander:notes");
        time.advance(Duration.ofMinutes(1));

        assertThat(store.list(LOCKS)).isEmpty();
        assertThat(store.warnings())
                .map(Problem::code)
                .containsExactly("RECORDS_LOST", "SERVERS_NOT_STATED", "EVICTION");
    }

    @Test
    void each_node_that_meets_a_vanished_shelf_warns_without_a_wait() {
        RedisServer server = fixture.server("maxmemory 100mb");
        RedisUrl url = new RedisUrl(LockSettings.of(server.url()), null);
        Store writer = fixture.closing(new RedisStore(url, Fixture.TIMEOUT, ManualTime.create()));
        Store lister = fixture.closing(new RedisStore(url, Fixture.TIMEOUT, ManualTime.create()));
        Store reader = fixture.closing(new RedisStore(url, Fixture.TIMEOUT, ManualTime.create()));
        Item pause = writer.create("notes", "pause", content("x")).orElseThrow();
        assertThat(lister.list("notes")).hasSize(1);
        assertThat(reader.read("notes", "pause")).isPresent();

        server.command("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
        server.command("DEL", "highlander:notes");

        assertThat(lister.list("notes")).isEmpty();
        assertThat(reader.read("notes", "pause")).isEmpty();
        assertThat(writer.replace("notes", pause, content("y"))).isEmpty();
        for (Store store : List.of(lister, reader, writer)) {
            assertThat(store.list(LOCKS)).isEmpty();
            assertThat(store.warnings()).map(Problem::code).containsExactly("RECORDS_LOST", "EVICTION");
        }
    }

    @Test
    void a_node_remembers_only_its_latest_lives() {
        RedisUrl url = new RedisUrl(LockSettings.of(fixture.server().url()), null);
        RedisStore store = fixture.closing(new RedisStore(url, Fixture.TIMEOUT, ManualTime.create()));

        for (int i = 1; i <= 100; i++) {
            assertThat(store.create(LOCKS, "highlander-run-" + i, content("x"))).isPresent();
        }

        assertThat(store.ownLives).contains("highlander-run-100").doesNotContain("highlander-run-1");
    }

    @Test
    void a_later_node_tells_a_vanished_shelf_from_an_emptied_one() {
        RedisServer server = fixture.server();
        Store first = fixture.store(server.url());
        assertThat(first.create("notes", "pause", content("x"))).isPresent();
        assertThat(first.create("jobs", "run", content("x"))).isPresent();
        server.command("HDEL", "highlander:notes", "pause"); // empties the shelf
        server.command("DEL", "highlander:jobs");
        assertThat(first.create("jobs", "run", content("y"))).isPresent();
        Store later = fixture.store(server.url());

        assertThat(later.list("notes")).isEmpty();
        assertThat(later.warnings()).isEmpty();
        assertThat(later.list("jobs")).hasSize(1);
        assertThat(later.warnings()).map(Problem::code).containsExactly("RECORDS_LOST");
    }

    @Test
    void each_address_of_a_name_is_tried() throws Exception {
        InetAddress[] addresses = {InetAddress.getByName("127.0.0.2"), InetAddress.getLoopbackAddress()};
        try (Link link =
                new Link(new RedisUrl.Address("cache.test", fixture.server().port()), 0)) {
            link.reach(addresses, Duration.ofSeconds(20).toNanos());

            assertThat(Link.text(link.call(Command.PING))).isEqualTo("PONG");
            assertThat(link.position).isOne();
        }
    }
}
