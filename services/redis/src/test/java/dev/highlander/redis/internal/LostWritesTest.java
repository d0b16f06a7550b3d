package dev.highlander.redis.internal;

import static dev.highlander.redis.internal.Fixture.next;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.RedisServer;
import dev.highlander.embedded.RedisWire;
import dev.highlander.embedded.SentinelGroup;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** In each test the server loses the holder's key. The holder takes it back, or else the next copy must wait for the holder's end. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class LostWritesTest {
    @RegisterExtension
    final Fixture fixture = new Fixture();

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final List<Long> tokens = new CopyOnWriteArrayList<>();
    private Singleton singleton;

    private Locks open(String node, String url) {
        return fixture.closing(Fixture.open(url, node, Namespace.DEFAULT));
    }

    private Highlander run(String node, Locks locks) {
        Highlander highlander = fixture.closing(Highlander.with(locks).whenStuck(WhenStuck.REPORT));
        singleton = highlander.run("relay", term -> {
            tokens.add(term.token());
            events.add(node + " began");
            try {
                new CountDownLatch(1).await();
            } finally {
                events.add(node + " ended");
            }
        });
        return highlander;
    }

    private void assertTakeover(Locks successor, String... warnings) throws InterruptedException {
        assertThat(List.of(next(events), next(events))).containsExactly("a ended", "b began");
        assertThat(tokens).isSorted().doesNotHaveDuplicates();
        Fixture.await(() -> successor
                .condition()
                .problem()
                .map(Problem::code)
                .filter(List.of(warnings)::contains)
                .isPresent());
    }

    /** The long lease outlasts a restart on a busy machine. */
    @Test
    void a_holder_takes_its_key_back_after_each_loss() throws Exception {
        RedisServer server = fixture.server();
        RedisServer replica = fixture.server();
        String url = server.url().replace("servers=1", "servers=3");
        replica.command("REPLICAOF", "127.0.0.1", Integer.toString(server.port()));
        Locks a = fixture.closing(Fixture.service(url).open(Node.named("a"), Lease.of(Duration.ofSeconds(40))));
        run("a", a);
        assertThat(next(events)).isEqualTo("a began");

        for (Runnable loss : List.<Runnable>of(
                () -> server.command("CONFIG", "RESETSTAT"),
                () -> server.command("CLIENT", "KILL", "TYPE", "replica"),
                () -> server.command("FLUSHALL"),
                () -> {
                    server.crash();
                    server.startAgain();
                })) {
            String before = holderIn(url).orElseThrow();
            loss.run();
            Fixture.await(() ->
                    holderIn(url).filter(life -> !life.equals(before)).isPresent() && !singleton.isHoldInterrupted());
        }

        assertThat(events).isEmpty();
    }

    /** Single writes would need 600 scripts. The bound leaves room for the repetitions on a busy machine. */
    @Test
    void a_holder_takes_300_keys_back_in_few_requests() {
        RedisServer server = fixture.server();
        Locks a =
                fixture.closing(Fixture.service(server.url()).open(Node.named("a"), Lease.of(Duration.ofSeconds(40))));
        Highlander highlander = fixture.closing(Highlander.with(a).whenStuck(WhenStuck.REPORT));
        for (int key = 0; key < 300; key++) {
            highlander.run("key-" + key, term -> {
                tokens.add(term.token());
                new CountDownLatch(1).await();
            });
        }
        Fixture.await(() -> tokens.size() == 300);
        long before = Fixture.scripts(server);

        server.command("FLUSHALL");

        Fixture.await(() -> tokensIn(server).size() == 300);
        assertThat(Fixture.scripts(server) - before).isLessThan(100);
        assertThat(tokensIn(server)).containsExactlyInAnyOrderElementsOf(tokens);
    }

    /** Reads without a script. */
    private static List<Long> tokensIn(RedisServer server) {
        return Pattern.compile("\"token\",\"(\\d+)")
                .matcher(server.command("HVALS", "highlander:locks"))
                .results()
                .map(token -> Long.valueOf(token.group(1)))
                .toList();
    }

    @Test
    void a_holder_writes_the_record_of_its_job_again_after_a_restart_from_a_dump() throws Exception {
        RedisServer server = fixture.server();
        Locks a =
                fixture.closing(Fixture.service(server.url()).open(Node.named("a"), Lease.of(Duration.ofSeconds(40))));
        fixture.closing(Highlander.with(a).whenStuck(WhenStuck.REPORT))
                .schedule("report", Schedule.fixedRate(Duration.ofDays(1)), run -> {
                    server.command("SAVE");
                    events.add("ran");
                });
        assertThat(next(events)).isEqualTo("ran");
        Fixture.await(() -> hasSuccess(a));

        for (int restart = 0; restart < 2; restart++) {
            server.crash();
            server.startAgain();
            Fixture.await(() -> hasSuccess(a));
        }

        assertThat(events).isEmpty();
    }

    private static boolean hasSuccess(Locks locks) {
        try {
            return locks.jobRecords().readAll().toString().contains(" succeeded ");
        } catch (LocksUnavailableException e) {
            return false;
        }
    }

    /** The node and the life that the only key names. */
    private static Optional<String> holderIn(String url) {
        try (Store store = Fixture.service(url).store(Fixture.TIMEOUT)) {
            return store.list(Store.LOCKS).stream()
                    .map(Item::content)
                    .filter(key -> !key.fact("token").isEmpty())
                    .map(Content::holder)
                    .findAny();
        }
    }

    @Test
    void a_holder_stops_if_the_setting_says_so() throws Exception {
        RedisServer server = fixture.server();
        run("a", open("a", server.url() + "&stop-on-outage=true"));
        assertThat(next(events)).isEqualTo("a began");

        server.command("FLUSHALL");

        assertThat(next(events)).isEqualTo("a ended");
    }

    @Test
    void flushall() throws Exception {
        RedisServer server = fixture.server();
        RedisWire wire = fixture.closing(new RedisWire(server.port()));
        run("a", open("a", server.url(wire.port())));
        assertThat(next(events)).isEqualTo("a began");
        Locks b = open("b", server.url());
        run("b", b);
        Fixture.await(() -> b.condition().isReached());

        wire.silence();
        server.command("FLUSHALL");

        assertTakeover(b, "RECORDS_MAY_BE_OLD");
    }

    @Test
    void a_pause_waits_for_a_holder_whose_entries_are_lost() throws Exception {
        RedisServer server = fixture.server();
        RedisWire wire = fixture.closing(new RedisWire(server.port()));
        run("a", open("a", server.url(wire.port())));
        assertThat(next(events)).isEqualTo("a began");
        wire.silence();
        server.command("FLUSHALL");
        Locks b = open("b", server.url());
        Fixture.await(() -> b.condition().isReached());

        Receipt paused = run("b", b).request(Request.pause("relay"));

        assertThat(paused.succeeded()).as("%s", paused).isTrue();
        assertThat(events).contains("a ended");
    }

    @Test
    void a_restart_from_a_dump_in_which_the_key_is_free() throws Exception {
        RedisServer server = fixture.server();
        RedisWire wire = fixture.closing(new RedisWire(server.port()));
        Locks earlier = open("earlier", server.url());
        Highlander first = run("earlier", earlier);
        assertThat(next(events)).isEqualTo("earlier began");
        first.close();
        earlier.close();
        server.command("SAVE");
        run("a", open("a", server.url(wire.port())));
        assertThat(List.of(next(events), next(events))).containsExactly("earlier ended", "a began");

        wire.silence();
        server.crash();
        server.startAgain();
        Locks b = open("b", server.url());
        run("b", b);

        assertTakeover(b, "RECORDS_MAY_BE_OLD");
    }

    @Test
    void a_failover_by_sentinels_while_the_holder_still_reaches_the_old_primary() throws Exception {
        SentinelGroup group = fixture.group();
        RedisServer old = group.primary();
        Locks a = open("a", old.url().replace("servers=1", "servers=3"));
        run("a", a);
        assertThat(next(events)).isEqualTo("a began");
        Locks b = open("b", group.url());
        run("b", b);
        Fixture.await(() -> b.condition().isReached());

        group.cutOff(old);

        // The second warning replaces the first if b reaches the new primary before its replica does.
        assertTakeover(b, "RECORDS_MAY_BE_OLD", "REPLICA_ATTACHED");
        assertThat(old.info("role")).isEqualTo("master");
        assertThat(a.condition().isReached()).isFalse();
    }
}
