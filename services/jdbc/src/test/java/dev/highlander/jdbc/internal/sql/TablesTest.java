package dev.highlander.jdbc.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.database.EmptiedSchemas;
import dev.highlander.jdbc.internal.protocol.Reply;
import dev.highlander.jdbc.internal.protocol.Reply.TermRow;
import dev.highlander.jdbc.internal.protocol.Request;
import dev.highlander.jdbc.internal.protocol.Request.Tokens;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.time.Time;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The statements judge by the table as it is, on each database: rules 4 to 7, and 10 to 12. */
@Tag("slow")
public final class TablesTest {
    private static final List<MySqlServer> STARTED = new ArrayList<>();

    static Stream<String> urls() {
        if (STARTED.isEmpty()) {
            Stream.of(Make.values())
                    .filter(Make::isInstalled)
                    .map(MySqlServer::start)
                    .forEach(STARTED::add);
        }
        return Stream.concat(
                Stream.of(
                        "jdbc:h2:mem:tables;DB_CLOSE_DELAY=-1",
                        "jdbc:hsqldb:mem:tables",
                        PostgresServer.shared(18).url()),
                STARTED.stream().map(MySqlServer::url));
    }

    @AfterAll
    static void stop() {
        STARTED.forEach(MySqlServer::close);
    }

    public static Tables open(Connection connection) throws Exception {
        return open(connection, false);
    }

    static Tables open(Connection connection, boolean listens) throws Exception {
        return open(connection, listens, false);
    }

    public static Tables open(Connection connection, boolean listens, boolean isPortable) throws Exception {
        Identity identity = new Identity(
                new Object(),
                "node ł",
                Lease.DEFAULT,
                Namespace.DEFAULT,
                false,
                isPortable,
                listens,
                null,
                new EmptiedSchemas());
        return new Tables(connection, identity, Time.system());
    }

    public static String incarnation(Tables tables) throws Exception {
        return ((Reply.ServerRead) tables.execute(new Request.ReadServer()))
                .server()
                .incarnation();
    }

    private static String enter(Tables tables) throws Exception {
        String run = UUID.randomUUID().toString();
        assertThat(tables.execute(new Request.Enter(run))).isEqualTo(new Reply.Rows(1));
        return run;
    }

    private static String key(Tables tables) throws Exception {
        String key = UUID.randomUUID().toString();
        assertThat(tables.execute(new Request.CreateAndFindFree(Map.of(key, "key ł"))))
                .isEqualTo(new Reply.Keys(Map.of(key, 0L), Map.of(), Set.of(key)));
        return key;
    }

    private static Request.Take take(String run, String incarnation, String key, long seen, long next) {
        return new Request.Take(run, incarnation, 0, Map.of(key, new Tokens(seen, next)));
    }

    @ParameterizedTest
    @MethodSource("urls")
    void a_key_is_taken_released_and_taken_again(String url) throws Exception {
        try (Connection connection = DriverManager.getConnection(url)) {
            Tables tables = open(connection);
            String incarnation = incarnation(tables);
            String first = enter(tables);
            String second = enter(tables);
            String key = key(tables);

            assertThat(tables.execute(take(first, incarnation, key, 0, 7))).isEqualTo(new Reply.Keys(Map.of(key, 7L)));
            assertThat(tables.execute(take(second, incarnation, key, 7, 8))).isEqualTo(new Reply.Keys(Map.of()));
            assertThat(tables.execute(new Request.Ask(1, key)).toString()).contains("node=node ł", "7");
            assertThat(tables.execute(new Request.Count(first))).isEqualTo(new Reply.Rows(1));

            tables.execute(new Request.Release(first, Map.of(key, 6L))); // an earlier token
            assertThat(tables.execute(take(second, incarnation, key, 7, 8))).isEqualTo(new Reply.Keys(Map.of()));
            tables.execute(new Request.Release(first, Map.of(key, 7L)));
            assertThat(tables.execute(take(second, incarnation, key, 6, 8))).isEqualTo(new Reply.Keys(Map.of()));
            assertThat(tables.execute(take(second, incarnation, key, 7, 8))).isEqualTo(new Reply.Keys(Map.of(key, 8L)));
        }
    }

    @ParameterizedTest
    @MethodSource("urls")
    void a_fence_frees_the_keys_of_a_run_whose_beat_stands_still(String url) throws Exception {
        try (Connection connection = DriverManager.getConnection(url)) {
            Tables tables = open(connection);
            String incarnation = incarnation(tables);
            String dead = enter(tables);
            String next = enter(tables);
            String key = key(tables);
            tables.execute(take(dead, incarnation, key, 0, 1));
            assertThat(tables.execute(new Request.Beat(dead, incarnation, 0, 1, 0)))
                    .isEqualTo(new Reply.Rows(1));

            assertThat(tables.execute(new Request.Beat(dead, incarnation, 0, 0, 0)))
                    .as("a late heartbeat")
                    .isEqualTo(new Reply.Rows(0));
            assertThat(tables.execute(new Request.ReadOwn(dead, incarnation)))
                    .isEqualTo(new Reply.Keys(Map.of(key, 1L)));
            assertThat(tables.execute(new Request.ReadOwn(dead, "another"))).isEqualTo(new Reply.Keys(Map.of()));

            assertThat(tables.execute(new Request.Fence(dead, 0))).isEqualTo(new Reply.Rows(0));
            assertThat(tables.execute(new Request.Fence(dead, 1))).isEqualTo(new Reply.Rows(1));

            assertThat(tables.execute(new Request.Beat(dead, incarnation, 0, 1, 0)))
                    .isEqualTo(new Reply.Rows(0));
            assertThat(((Reply.Keys) tables.execute(new Request.CreateAndFindFree(Map.of(key, "key")))).tokens())
                    .containsEntry(key, 1L);
            assertThat(tables.execute(take(dead, incarnation, key, 1, 2))).isEqualTo(new Reply.Keys(Map.of()));
            assertThat(tables.execute(take(next, incarnation, key, 1, 2))).isEqualTo(new Reply.Keys(Map.of(key, 2L)));
        }
    }

    @ParameterizedTest
    @MethodSource("urls")
    void an_announcement_is_read_only_while_its_term_lasts(String url) throws Exception {
        try (Connection connection = DriverManager.getConnection(url)) {
            Tables tables = open(connection, true);
            String incarnation = incarnation(tables);
            String run = enter(tables);
            String key = key(tables);
            String other = key(tables);
            Request read = new Request.ReadTerms(List.of(key, other));
            tables.execute(take(run, incarnation, key, 0, 1));
            tables.execute(new Request.Announce(run, Map.of(key, 1L), "first"));
            assertThat(tables.execute(read)).isEqualTo(new Reply.Terms(Map.of(key, new TermRow(run, 1, "first"))));

            tables.execute(new Request.Release(run, Map.of(key, 1L)));
            assertThat(tables.execute(read)).isEqualTo(new Reply.Terms(Map.of()));
            tables.execute(take(run, incarnation, key, 1, 2));
            tables.execute(take(run, incarnation, other, 0, 3));
            assertThat(tables.execute(read)).isEqualTo(new Reply.Terms(Map.of()));

            assertThat(tables.execute(new Request.Announce(run, Map.of(key, 2L, other, 3L), "second")))
                    .isEqualTo(new Reply.Rows(2));
            assertThat(tables.execute(read))
                    .isEqualTo(new Reply.Terms(
                            Map.of(key, new TermRow(run, 2, "second"), other, new TermRow(run, 3, "second"))));
            assertThat(tables.warning()).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("urls")
    void a_certificate_frees_one_term_and_leaves_the_run_its_other_keys(String url) throws Exception {
        try (Connection connection = DriverManager.getConnection(url)) {
            Tables tables = open(connection, true);
            String incarnation = incarnation(tables);
            String dead = enter(tables);
            String next = enter(tables);
            String task = key(tables);
            String tree = key(tables);
            tables.execute(take(dead, incarnation, task, 0, 7));
            tables.execute(take(dead, incarnation, tree, 0, 7));

            assertThat(tables.execute(new Request.Free(dead, Map.of(task, 6L)))).isEqualTo(new Reply.Rows(0));
            assertThat(tables.execute(new Request.Free(next, Map.of(task, 7L)))).isEqualTo(new Reply.Rows(0));
            assertThat(tables.execute(new Request.Free(dead, Map.of(task, 7L)))).isEqualTo(new Reply.Rows(1));

            assertThat(tables.execute(take(next, incarnation, task, 7, 8))).isEqualTo(new Reply.Keys(Map.of(task, 8L)));
            assertThat(tables.execute(take(next, incarnation, tree, 7, 8))).isEqualTo(new Reply.Keys(Map.of()));
        }
    }

    @ParameterizedTest
    @MethodSource("urls")
    void another_incarnation_of_the_server_changes_nothing(String url) throws Exception {
        try (Connection connection = DriverManager.getConnection(url)) {
            Tables tables = open(connection);
            String run = enter(tables);
            String key = key(tables);

            assertThat(tables.execute(new Request.Beat(run, "another", 0, 1, 0)))
                    .isEqualTo(new Reply.Rows(0));
            assertThat(tables.execute(take(run, "another", key, 0, 1))).isEqualTo(new Reply.Keys(Map.of()));
        }
    }

    @ParameterizedTest
    @MethodSource("urls")
    void a_row_from_an_older_copy_of_the_table_changes_nothing(String url) throws Exception {
        try (Connection connection = DriverManager.getConnection(url)) {
            Tables tables = open(connection);
            String incarnation = incarnation(tables);
            String run = enter(tables);
            Map<String, Tokens> key = Map.of(key(tables), new Tokens(0, 1));

            assertThat(tables.execute(new Request.Beat(run, incarnation, 1, 2, 0)))
                    .isEqualTo(new Reply.Rows(0));
            assertThat(tables.execute(new Request.Take(run, incarnation, 1, key)))
                    .isEqualTo(new Reply.Keys(Map.of()));
        }
    }

    @ParameterizedTest
    @MethodSource("urls")
    void a_take_of_many_keys_tells_which_of_them_it_got(String url) throws Exception {
        try (Connection connection = DriverManager.getConnection(url)) {
            Tables tables = open(connection);
            String incarnation = incarnation(tables);
            String run = enter(tables);
            Map<String, String> names = new TreeMap<>();
            Map<String, Tokens> keys = new TreeMap<>();
            Map<String, Long> expected = new TreeMap<>();
            for (int i = 0; i < 500; i++) {
                String key = run + i;
                names.put(key, "key " + i);
                keys.put(key, new Tokens(i % 2, Long.MAX_VALUE - i)); // every second token is outdated
                if (i % 2 == 0) {
                    expected.put(key, Long.MAX_VALUE - i);
                }
            }
            tables.execute(new Request.CreateAndFindFree(names));

            assertThat(tables.execute(new Request.Take(run, incarnation, 0, keys)))
                    .isEqualTo(new Reply.Keys(expected));
            assertThat(tables.execute(new Request.Release(run, expected))).isEqualTo(new Reply.Rows(250));
        }
    }

    @ParameterizedTest
    @MethodSource("urls")
    void a_text_stays_text(String url) throws Exception {
        String text = "it's \\' ? $1 {fn now()} -- from highlander_key; /*";
        try (Connection connection = DriverManager.getConnection(url)) {
            Tables tables = open(connection);
            incarnation(tables);
            String id = UUID.randomUUID().toString();
            tables.execute(new Request.Keep(1, id, "earlier"));
            tables.execute(new Request.Keep(2, id, text));

            assertThat(((Reply.Notes) tables.execute(new Request.ReadNotes())).texts())
                    .containsEntry(id, text);
        }
    }

    /** The reply to the first attempt may have been lost together with its connection. */
    @ParameterizedTest
    @MethodSource("urls")
    void a_text_that_is_sent_twice_is_there_once(String url) throws Exception {
        Request.Say say = new Request.Say(UUID.randomUUID().toString(), Map.of(1L, "one", 2L, "two"));
        try (Connection one = DriverManager.getConnection(url);
                Connection next = DriverManager.getConnection(url)) {
            incarnation(open(one));

            assertThat(open(one).execute(say)).isEqualTo(new Reply.Rows(2));
            Tables tables = open(next);
            assertThat(tables.execute(say)).isEqualTo(new Reply.Rows(0));

            assertThat(((Reply.Texts) tables.execute(new Request.Hear())).rows())
                    .filteredOn(row -> row.sender().equals(say.sender()))
                    .extracting(Reply.TextRow::text)
                    .containsExactly("one", "two");
        }
    }

    /** The second take waits for the first one, and then sees another token. */
    @ParameterizedTest
    @MethodSource("urls")
    void of_two_takes_at_once_one_gets_the_key(String url) throws Exception {
        try (Connection one = DriverManager.getConnection(url);
                Connection other = DriverManager.getConnection(url)) {
            Tables first = open(one);
            Tables second = open(other);
            String incarnation = incarnation(first);
            String a = enter(first);
            String b = enter(second);
            for (int i = 0; i < 50; i++) {
                String key = key(first);
                CompletableFuture<Integer> taken =
                        CompletableFuture.supplyAsync(() -> size(second, take(b, incarnation, key, 0, 2)));
                int ours = size(first, take(a, incarnation, key, 0, 1));

                assertThat(ours + taken.join()).isEqualTo(1);
            }
        }
    }

    private static int size(Tables tables, Request.Take take) {
        try {
            while (true) { // until the database has not undone it
                if (tables.execute(take) instanceof Reply.Keys keys) {
                    return keys.tokens().size();
                }
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
