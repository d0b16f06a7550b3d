package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.internal.sql.KeyId;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Phase;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import java.sql.Connection;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes of one database keep their keys in different places, and each would run a copy. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class SecondAuthorityTest {
    private final PostgresServer server = PostgresServer.shared(18);
    private final String url = server.url(server.newDatabase());
    private final String green = url + "&currentSchema=green";

    @Test
    void a_second_set_of_tables_is_refused() throws Exception {
        Administrator.execute(Nodes.settled(url), "create schema green");
        try (JdbcLocks locks = JdbcLocks.connect(green)) {
            Condition refusal = Nodes.awaitProblem(locks, "TABLES_ELSEWHERE");

            assertThat(refusal.phase()).isEqualTo(Phase.REFUSED);
            assertThat(refusal.problem().orElseThrow().what()).contains("schema public");
            assertThat(Administrator.number(url, "select count(*) from pg_tables where schemaname = 'green'"))
                    .isZero();
        }
    }

    @Test
    void a_named_schema_leads_to_its_tables() throws Exception {
        Administrator.execute(Nodes.settled(url), "create schema green");
        try (JdbcLocks locks = JdbcLocks.builder().url(green).schema("public").connect()) {
            Claimed relay = new Claimed(locks, "relay");
            relay.await();

            assertThat(new Visitor(LockSettings.of("tables:" + green).set("schema", "public")).glance())
                    .extracting(KeyDirectory.Entry::key)
                    .containsExactly(Key.of("relay"));
            relay.end();
        }
    }

    @Test
    void a_misspelt_schema_is_named_and_so_is_a_forgotten_one() throws Exception {
        Administrator.execute(Nodes.settled(url), "create schema green");
        try (JdbcLocks locks = JdbcLocks.builder().url(url).schema("gren").connect()) {
            assertThat(Nodes.awaitProblem(locks, "NO_SCHEMA").phase()).isEqualTo(Phase.REFUSED);
        }
        assertThatThrownBy(() -> Visitor.of("tables:" + green).read()).hasMessageContaining("schema public");
    }

    @ParameterizedTest
    @ValueSource(strings = {"green", "Odd \"name\" $1 ?"})
    void a_named_schema_gets_a_set_of_its_own(String schema) throws Exception {
        String h2 = "jdbc:h2:mem:" + schema.length() + "schemas;DB_CLOSE_DELAY=-1";
        String name = schema.equals("green") ? schema : '"' + schema.replace("\"", "\"\"") + '"';
        for (String each : new String[] {url, h2}) {
            Administrator.execute(Nodes.settled(each), "create schema " + name);
            try (JdbcLocks locks = JdbcLocks.builder().url(each).schema(schema).connect()) {
                Nodes.awaitCondition(locks, Condition::isReached);

                assertThat(Administrator.number(each, "select count(*) from " + name + ".highlander_node"))
                        .isOne();
            }
        }
    }

    @Test
    void two_sets_that_exist_go_on_working_except_for_a_key_that_the_other_one_holds() throws Exception {
        createBothSets();
        try (JdbcLocks one = JdbcLocks.connect(url);
                JdbcLocks two = JdbcLocks.connect(green)) {
            Claimed holder = new Claimed(one, "relay");
            holder.await();
            new Claimed(two, "reports").end();
            assertThat(Nodes.awaitProblem(two, "TWO_AUTHORITIES").phase()).isEqualTo(Phase.READY);

            Claimed second = new Claimed(two, "relay");

            Nodes.awaitProblem(two, "HELD_ELSEWHERE");
            assertThat(second.isStartable()).isFalse();
            holder.end();
        }
    }

    @Test
    void a_dead_holder_in_the_other_set_blocks_nothing_for_good() throws Exception {
        createBothSets();
        String id = KeyId.of(Key.of("relay"), Namespace.DEFAULT);
        Administrator.execute(
                url,
                "insert into highlander_node values ('dead', 7, 0, 1000, 'dead')",
                "insert into highlander_key values ('" + id + "', 'dead', 1, 'relay')");
        try (JdbcLocks locks = JdbcLocks.builder()
                .url(green)
                .lease(Lease.of(Duration.ofSeconds(8)))
                .connect()) {
            Claimed relay = new Claimed(locks, "relay");

            assertThat(relay.await().token()).isPositive();
            relay.end();
        }
    }

    @Test
    void a_lock_on_the_other_set_blocks_no_key() throws Exception {
        createBothSets();
        try (Connection unfinished = Administrator.leaveUnfinished(url, "lock table highlander_key");
                JdbcLocks locks = JdbcLocks.connect(green)) {
            new Claimed(locks, "relay").end();

            assertThat(unfinished.isValid(0)).isTrue();
        }
    }

    private void createBothSets() throws Exception {
        Administrator.execute(Nodes.settled(url), "create schema green");
        Administrator.execute(green, JdbcSchema.sql("postgres"));
        Nodes.settled(green);
    }

    @ParameterizedTest
    @ValueSource(strings = {"relay", "#-42", "#-1:2"})
    void a_key_whose_advisory_lock_is_held_is_not_taken(String text) throws Exception {
        Key key = Key.parse(text);
        String lock = key instanceof Key.Named named
                ? String.valueOf(named.hash(Namespace.DEFAULT))
                : text.substring(1).replace(':', ',');
        try (Connection holder = Administrator.leaveUnfinished(url, "select pg_advisory_lock(" + lock + ")");
                JdbcLocks locks = JdbcLocks.connect(Nodes.settled(url))) {
            Claimed second = new Claimed(locks, text);

            Nodes.awaitProblem(locks, "HELD_ELSEWHERE");
            new Claimed(locks, "reports").end();
            assertThat(second.isStartable()).isFalse();
            assertThat(holder.isValid(0)).isTrue();
        }
    }
}
