package dev.highlander.redis.internal;

import static dev.highlander.redis.internal.Fixture.content;
import static dev.highlander.redis.internal.Fixture.failure;
import static dev.highlander.redis.internal.Fixture.next;
import static dev.highlander.store.spi.Store.LOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.RedisServer;
import dev.highlander.embedded.RedisWire;
import dev.highlander.internal.shared.ComparingStore;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.store.spi.Change;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class RedisStoreTest {
    @RegisterExtension
    final Fixture fixture = new Fixture();

    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    private final BlockingQueue<Item> changed = new LinkedBlockingQueue<>();

    @Test
    void a_write_needs_the_exact_version_and_a_replace_never_creates() {
        Store store = fixture.store(fixture.server().url());
        Content odd = new Content("nö\"de\n", Long.MAX_VALUE, -1, 0, Map.of("a", "", "b", "\0/\\ 😀".repeat(9000)));

        Item first = store.create(LOCKS, "a", odd).orElseThrow();
        Item second = store.replace(LOCKS, first, odd).orElseThrow();

        assertThat(second.content()).isEqualTo(odd);
        assertThat(second.birth()).isEqualTo(first.birth());
        assertThat(store.list(LOCKS)).containsExactly(second);
        assertThat(store.create(LOCKS, "a", odd)).isEmpty();
        assertThat(store.replace(LOCKS, first, odd)).isEmpty();
        assertThat(store.delete(LOCKS, first)).isFalse();
        assertThat(store.delete(LOCKS, second)).isTrue();
        assertThat(store.replace(LOCKS, second, odd)).isEmpty();
        assertThat(store.read(LOCKS, "a")).isEmpty();
        assertThat(store.warning()).isEmpty();
    }

    @Test
    void versions_and_births_do_not_repeat_after_flushall() {
        RedisServer server = fixture.server();
        Store store = fixture.store(server.url());
        Item before = store.create(LOCKS, "a", content("x")).orElseThrow();

        server.command("FLUSHALL");
        Item after = store.create(LOCKS, "a", content("x")).orElseThrow();

        assertThat(after.version()).isNotEqualTo(before.version());
        assertThat(after.birth()).isNotEqualTo(before.birth());
        assertThat(store.warning()).map(Problem::code).contains("RECORDS_MAY_BE_OLD");
    }

    @Test
    void an_old_dump_brings_back_shared_records_under_new_versions_and_no_lock() {
        RedisServer server = fixture.server();
        Store store = fixture.store(server.url());
        assertThat(store.create(LOCKS, "a", content("x"))).isPresent();
        Item saved = store.create("notes", "b", content("old")).orElseThrow();
        server.command("SAVE");
        assertThat(store.replace("notes", saved, content("new"))).isPresent();

        server.crash();
        server.startAgain();
        Store later = fixture.store(server.url());

        assertThat(later.list(LOCKS)).isEmpty();
        assertThat(later.list("notes")).map(Item::content).containsExactly(content("old"));
        assertThat(later.replace("notes", saved, content("x"))).isEmpty();
        assertThat(later.isRestored("notes", "b")).isTrue();
        assertThat(later.replace("notes", later.list("notes").get(0), content("x")))
                .isPresent();
        assertThat(later.isRestored("notes", "b")).isFalse();
        assertThat(later.warning()).map(Problem::code).contains("RECORDS_MAY_BE_OLD");
    }

    @Test
    void a_view_of_1000_keys_reads_only_the_record_that_changed_and_writes_nothing() throws Exception {
        RedisServer server = fixture.server();
        Store store = fixture.store(server.url());
        for (int i = 0; i < 1000; i++) {
            assertThat(store.create(LOCKS, "key-" + i, content("x"))).isPresent();
        }
        String writes = server.info("rdb_changes_since_last_save");
        follow(fixture.store(server.url()));
        assertThat(next(seen)).isEqualTo("all 1000");
        assertThat(server.info("rdb_changes_since_last_save")).isEqualTo(writes);

        Item run = store.create(LOCKS, "run", content("x")).orElseThrow();
        assertThat(next(seen)).isEqualTo("changed [run], deleted []");
        store.delete(LOCKS, run);
        assertThat(next(seen)).isEqualTo("changed [], deleted [run]");
    }

    @Test
    void a_batch_makes_a_view_read_once_and_only_the_records_that_it_has_written() throws Exception {
        RedisServer server = fixture.server();
        Store store = fixture.store(server.url());
        Item outdated = store.create(LOCKS, "a", content("x")).orElseThrow();
        assertThat(store.replace(LOCKS, outdated, content("y"))).isPresent();
        Item current = store.create(LOCKS, "b", content("x")).orElseThrow();
        follow(fixture.store(server.url()));
        assertThat(next(seen)).isEqualTo("all 2");

        store.writeAll(List.of(
                Fixture.creation("c"),
                new Change("a", Optional.of(outdated), content("z")),
                new Change("b", Optional.of(current), content("z"))));

        assertThat(next(seen)).isEqualTo("changed [c, b], deleted []");
        assertThat(changed).map(Item::content).containsExactly(content("c"), content("z"));
    }

    @Test
    void a_view_hears_of_a_record_that_was_edited_or_deleted_by_hand_once_another_node_reads_it() throws Exception {
        RedisServer server = fixture.server();
        Store store = fixture.store(server.url());
        assertThat(store.create(LOCKS, "a", content("x"))).isPresent();
        assertThat(store.create(LOCKS, "b", content("x"))).isPresent();
        follow(fixture.store(server.url()));
        assertThat(next(seen)).isEqualTo("all 2");

        server.command("HSET", "highlander:locks", "a", server.command("HGET", "highlander:locks", "b"));
        assertThat(store.list(LOCKS)).map(Item::name).containsExactly("b");
        assertThat(next(seen)).isEqualTo("all 1");

        server.command("HDEL", "highlander:locks", "b");
        assertThat(store.list(LOCKS)).isEmpty();
        assertThat(next(seen)).isEqualTo("all 0");
    }

    @Test
    void an_edited_shared_record_has_no_content_and_can_be_replaced() {
        RedisServer server = fixture.server();
        Store store = fixture.store(server.url());
        server.command("HSET", "highlander:notes", "a", "nonsense");

        Item edited = store.read("notes", "a").orElseThrow();

        assertThat(edited.content().facts()).isEmpty();
        assertThat(store.replace("notes", edited, content("x"))).isPresent();
    }

    @Test
    void a_lost_connection_fails_its_request_without_a_replay_and_ends_the_view() throws Exception {
        RedisServer server = fixture.server();
        Store store = fixture.store(server.url());
        assertThat(store.list(LOCKS)).isEmpty(); // or the hint of the first generation would make the view read again
        follow(store);
        assertThat(next(seen)).isEqualTo("all 0");

        server.command("CLIENT", "KILL", "TYPE", "normal");

        assertThat(failure(() -> store.create(LOCKS, "a", content("x"))).isRefusal())
                .isFalse();
        assertThat(next(seen)).isEqualTo("ended");
        assertThat(store.list(LOCKS)).isEmpty();
    }

    @Test
    void a_request_to_a_silent_server_ends() {
        RedisServer server = fixture.server();
        RedisWire wire = fixture.closing(new RedisWire(server.port()));
        Store store = fixture.closing(Fixture.service(server.url(wire.port())).store(Duration.ofMillis(200)));

        wire.silence();

        assertThat(failure(() -> store.list(LOCKS)).problem().code()).isEqualTo("UNREACHABLE");
    }

    @Test
    void a_view_follows_the_plain_heartbeats_of_another_node_without_a_request() throws Exception {
        RedisServer server = fixture.server();
        Store store = fixture.store(server.url());
        Item life = store.create(LOCKS, HeartbeatFeedTest.LIFE, HeartbeatFeedTest.heartbeat(0))
                .orElseThrow();
        follow(fixture.store(server.url()));
        assertThat(next(seen)).isEqualTo("all 1");
        long before = Fixture.scripts(server);

        for (int beat = 1; beat <= 20; beat++) {
            life = store.replace(LOCKS, life, HeartbeatFeedTest.heartbeat(beat)).orElseThrow();
            assertThat(next(changed)).isEqualTo(life);
        }

        assertThat(Fixture.scripts(server) - before).isLessThan(25);
    }

    @Test
    void a_login_that_hangs_after_a_lost_connection_does_not_use_up_the_limit() {
        Duration limit = Duration.ofMinutes(1);
        RedisServer server = fixture.server();
        RedisWire wire = fixture.closing(new RedisWire(server.port()));
        Store store = fixture.closing(Fixture.service(server.url(wire.port())).store(limit));
        assertThat(store.list(LOCKS)).isEmpty();
        server.command("CLIENT", "KILL", "TYPE", "normal");
        assertThat(failure(() -> store.list(LOCKS)).isRefusal()).isFalse();
        wire.silence();
        long began = System.nanoTime();

        assertThat(failure(() -> store.list(LOCKS)).problem().code()).isEqualTo("UNREACHABLE");
        assertThat(System.nanoTime() - began).isLessThan(limit.toNanos());
    }

    private void follow(Store store) {
        Store.Viewer viewer = new Store.Viewer() {
            @Override
            public void all(List<Item> items) {
                seen.add("all " + items.size());
            }

            @Override
            public void changed(List<Item> items, List<String> deleted) {
                changed.addAll(items);
                if (!items.isEmpty() || !deleted.isEmpty()) {
                    seen.add("changed " + items.stream().map(Item::name).toList() + ", deleted " + deleted);
                }
            }
        };
        Thread thread = new Thread(() -> {
            try {
                store.follow(viewer);
                seen.add("ended");
            } catch (InterruptedException | StoreException e) {
                seen.add(e.toString());
            }
        });
        thread.start();
        fixture.closing(thread::interrupt);
    }

    @Test
    void a_comparison_finds_only_the_records_that_still_have_their_versions() {
        Store store = fixture.store(fixture.server().url());
        Item same = store.create("compared", "same", content("x")).orElseThrow();
        Item old = store.create("compared", "replaced", content("x")).orElseThrow();
        assertThat(store.replace("compared", old, content("x"))).isPresent();
        var versions = Map.of("same", same.version(), "replaced", old.version(), "gone", same.version());

        assertThat(((ComparingStore) store).unchanged("compared", versions)).containsExactly("same");
    }

    @Test
    void one_request_reads_several_records() {
        Store store = fixture.store(fixture.server().url());
        Item first = store.create("selected", "first", content("x")).orElseThrow();
        Item second = store.create("selected", "second", content("x")).orElseThrow();

        assertThat(store.readAll("selected", Set.of("first", "gone", "second")).orElseThrow())
                .containsExactlyInAnyOrder(first, second);
    }
}
