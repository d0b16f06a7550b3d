package dev.highlander.redis.internal;

import static dev.highlander.redis.internal.Fixture.next;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.RedisServer;
import dev.highlander.embedded.RedisWire;
import dev.highlander.embedded.SentinelGroup;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** In each test the server loses the holder's key, and the holder can't know. The next copy must wait for it all the same. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class LostWritesTest {
    @RegisterExtension
    final Fixture fixture = new Fixture();

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final List<Long> tokens = new CopyOnWriteArrayList<>();

    private Locks open(String node, String url) {
        return fixture.closing(Fixture.open(url, node, Namespace.DEFAULT));
    }

    private Highlander run(String node, Locks locks) {
        Highlander highlander = fixture.closing(Highlander.with(locks).whenStuck(WhenStuck.REPORT));
        var unused = highlander.run("relay", term -> {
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
