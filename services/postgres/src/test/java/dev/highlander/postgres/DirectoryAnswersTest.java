package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.WhenStuck;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.KeyDirectory.State;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.protocol.PostgresProtocol;
import dev.highlander.postgres.internal.protocol.Presence;
import dev.highlander.postgres.internal.protocol.Presence.Standing;
import dev.highlander.postgres.internal.schema.Channels;
import dev.highlander.postgres.internal.session.Query;
import dev.highlander.postgres.internal.session.SessionConnection;
import dev.highlander.supervisor.ChildSpec;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.postgresql.PGConnection;

/** The status must not call a healthy node silent because it answers late, misses the question, or leaves meanwhile. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class DirectoryAnswersTest {
    private static final Key KEY = Key.of("relay");

    private final Nodes nodes = new Nodes();
    private final String channel = Channels.channel(nodes.namespace);
    private final List<String> gaps = new ArrayList<>();
    private final List<String> heard = new ArrayList<>();
    /** The test speaks for this session, so that it decides when the answer comes. */
    private Connection session;

    @BeforeEach
    void listen() throws SQLException {
        session = nodes.server.connect("postgres");
        Query.update(session, "listen " + channel);
    }

    @AfterEach
    void close() throws SQLException {
        session.close();
        nodes.close();
    }

    private List<String> awaitHeard(String prefix, int count) {
        return await().atMost(Nodes.TIMEOUT)
                .until(
                        () -> {
                            SessionConnection.convert(
                                            session.unwrap(PGConnection.class).getNotifications())
                                    .forEach(each -> heard.add(each.payload()));
                            return heard.stream()
                                    .filter(text -> text.startsWith(prefix))
                                    .toList();
                        },
                        all -> all.size() >= count);
    }

    /** Makes the session the holder of the key, and starts to read the status. */
    private CompletableFuture<List<Entry>> holdAndRead() throws SQLException {
        Query.one(
                session,
                "select pg_advisory_lock_shared(?, 8000), pg_advisory_lock(?)",
                Channels.nodes(nodes.namespace),
                new Key.Named("relay").hash(nodes.namespace));
        return CompletableFuture.supplyAsync(
                () -> KeyReader.read(
                        Visits.to(DatabaseUrl.parse(nodes.server.url()), "status"),
                        nodes.namespace,
                        Nodes.TIMEOUT.multipliedBy(2),
                        gaps::addAll),
                work -> new Thread(work).start());
    }

    private long awaitQuestions(int count) {
        return Long.parseLong(awaitHeard("who ", count).get(0).substring("who ".length()));
    }

    private void say(String first, String second) throws SQLException {
        Query.one(session, "select pg_notify(?, ?), pg_notify(?, ?)", channel, first, channel, second);
    }

    @Test
    void a_node_that_has_not_answered_is_asked_again() throws Exception {
        CompletableFuture<List<Entry>> status = holdAndRead();

        long nonce = awaitQuestions(2);
        Presence presence = new Presence(
                LockId.of(KEY, nodes.namespace), KEY, Standing.RUNNING, OptionalLong.of(7), Optional.empty());
        say(presence.wire(nonce), "that-is-all " + nonce);

        assertThat(status.join()).extracting(Entry::state).containsExactly(State.RUNNING);
    }

    @Test
    void a_node_that_answers_without_naming_the_key_is_not_silent() throws Exception {
        CompletableFuture<List<Entry>> status = holdAndRead();

        say("something else", "that-is-all " + awaitQuestions(1));

        assertThat(status.join()).extracting(Entry::state).containsExactly(State.HELD);
        assertThat(gaps).isEmpty();
    }

    @Test
    void an_answer_that_ends_at_its_limit_leaves_a_gap() throws Exception {
        int limit = Presence.MAX_KEYS;
        CompletableFuture<List<Entry>> status = holdAndRead();
        long nonce = awaitQuestions(1);
        Object[] answer = IntStream.range(0, limit)
                .mapToObj(n -> Key.of("other-" + n))
                .map(key -> new Presence(
                                LockId.of(key, nodes.namespace),
                                key,
                                Standing.WAITING,
                                OptionalLong.empty(),
                                Optional.empty())
                        .wire(nonce))
                .toArray();

        Query.one(
                session,
                "select count(pg_notify(?, m)) from unnest(?::text[]) m",
                channel,
                session.createArrayOf("text", answer));
        say("something else", "that-is-all " + nonce);

        assertThat(status.join()).hasSize(limit + 1);
        assertThat(gaps).singleElement().asString().contains(Integer.toString(limit));
    }

    @Test
    @Tag("thorough")
    void a_node_names_more_keys_than_one_statement_takes() throws Exception {
        int count = PostgresProtocol.BATCH + 1;
        try (Highlander node =
                Highlander.with(nodes.open("a")).withoutShutdownHook().whenStuck(WhenStuck.REPORT)) {
            for (int i = 0; i < count; i++) {
                var _ = node.start(ChildSpec.service("tenant-" + i, () -> () -> {}));
            }

            await().atMost(Nodes.TIMEOUT)
                    .until(() -> node.locks().keyDirectory().orElseThrow().read().stream()
                                    .filter(entry -> entry.key() instanceof Key.Named)
                                    .count()
                            == count);
        }
    }

    @Test
    void a_node_that_leaves_meanwhile_holds_nothing() throws Exception {
        CompletableFuture<List<Entry>> status = holdAndRead();

        awaitQuestions(1);
        session.close();

        assertThat(status).succeedsWithin(Nodes.TIMEOUT).isEqualTo(List.of());
    }

    @Test
    void a_node_answers_two_questions_that_arrive_together() throws Exception {
        Nodes.awaitReady(nodes.open("a"));

        say("who 1", "who 2");

        assertThat(awaitHeard("that-is-all ", 2)).containsExactly("that-is-all 1", "that-is-all 2");
    }
}
