package dev.highlander.listeners;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.WhenStuck;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.job.Schedule;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Work that the fence can't cover goes on, and gets one warning. */
@Tag("thorough")
class UnfencedTest extends FenceFixture {
    private static final String LOCK = "function pg_catalog.pg_advisory_xact_lock_shared";
    private static final String HIDE_LOCKS =
            "alter " + LOCK + "(bigint) rename to hidden; alter " + LOCK + "(int, int) rename to hidden;";

    @Test
    void the_first_write_of_each_key_in_autocommit_warns() throws Exception {
        JdbcTemplate database = new JdbcTemplate(fenced(url));

        new Holder("shop", "by-text").asLoop(() -> database.update(BILL));
        new Holder("shop", "by-text").asLoop(() -> database.update(BILL));
        new Holder("shop", "by-handler").asHandler(() -> database.queryForList(BILL + " returning ?", 1));
        new Holder("shop", "by-batch").asLoop(() -> database.batchUpdate("set work_mem = '8MB'", BILL));
        judge.execute("alter table orders add primary key (bills)");
        new Holder("shop", "by-row").asLoop(() -> {
            try (Connection connection = fenced(url).getConnection();
                    Statement statement =
                            connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE);
                    ResultSet rows = statement.executeQuery("select bills from orders")) {
                assertThat(rows.next()).isTrue();
                rows.deleteRow();
                return null;
            }
        });

        assertThat(List.of("by-text", "by-handler", "by-batch", "by-row"))
                .allSatisfy(key ->
                        assertThat(linesWith(key + ":", "@Transactional")).isOne());
    }

    @Test
    void reads_transactions_and_the_sql_of_highlander_do_not_warn() throws Exception {
        DataSource pool = TermDataSource.fenced(new DriverManagerDataSource(url));
        CountDownLatch done = new CountDownLatch(1);
        JdbcLocks locks = JdbcLocks.builder().dataSource(pool).notReplicated().connect();
        opened.push(locks);
        Highlander node = Highlander.with(locks).whenStuck(WhenStuck.REPORT);

        opened.push(node.schedule("careful", Schedule.oncePerTerm(), run -> {
            new JdbcTemplate(pool).queryForList("select * from orders for update");
            try (Connection connection = pool.getConnection()) {
                connection.setAutoCommit(false);
                ask(connection, BILL + " returning 1");
                connection.commit();
            }
            node.history();
            node.request(Request.resume("careful"));
            done.countDown();
        }));

        assertThat(done.await(2, TimeUnit.MINUTES)).isTrue();
        assertThat(linesWith("careful", "@Transactional")).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_server_without_advisory_locks_works(boolean poolBeginsTransaction) throws Exception {
        judge.execute(HIDE_LOCKS + "alter view pg_locks rename to hidden");
        HikariDataSource pool = pool(url);
        pool.setAutoCommit(!poolBeginsTransaction);
        pool.setConnectionInitSql("select 1");

        assertWorksUnfenced(TermDataSource.fenced(pool));
    }

    /** QuestDB has the second state for all errors. */
    @ParameterizedTest
    @ValueSource(strings = {"42P01", "00000"})
    void a_server_without_a_catalog_of_functions_works(String state) throws Exception {
        judge.execute(HIDE_LOCKS + "set allow_system_table_mods = on; alter table pg_proc rename to hidden");
        SilentProxy wire = wire();
        wire.replaceInReplies("42P01".getBytes(US_ASCII), state.getBytes(US_ASCII));

        assertWorksUnfenced(fenced(through(wire)));
    }

    @Test
    void a_server_that_lists_the_locks_but_does_not_support_them_works() throws Exception {
        failLocksWith("feature_not_supported");

        assertWorksUnfenced(fenced(url));
    }

    @ParameterizedTest
    @ValueSource(strings = {"query_canceled", "out_of_memory", "insufficient_privilege"})
    void another_error_leaves_the_fence_on(String error) throws Exception {
        Connection left = old.begin(fenced(url), "select 1");
        failLocksWith(error);
        Connection connection = next.begin(fenced(url));

        assertThatThrownBy(() -> ask(connection, "select 1")).hasMessageContaining(error);
        assertThat(left.isValid(60)).isFalse();
    }

    @Test
    void missing_permissions_fail_the_work_until_they_are_granted() throws Exception {
        judge.execute("create role guest login password 'guest'; grant all on orders to guest;"
                + " revoke all on pg_proc, pg_locks from public; revoke all on " + LOCK + "(bigint) from public");
        DataSource pool = fenced(url + "&user=guest&password=guest");

        for (String each : List.of(LOCK + "(bigint)", "pg_locks")) {
            assertThatThrownBy(() -> next.begin(pool, BILL)).hasFieldOrPropertyWithValue("SQLState", "42501");
            judge.execute("grant all on " + each + " to guest");
        }

        assertFences(pool);
    }

    private void failLocksWith(String error) {
        judge.execute(HIDE_LOCKS + "create " + LOCK + "(bigint) returns void language plpgsql as 'begin raise " + error
                + "; end'");
    }

    private void assertWorksUnfenced(DataSource pool) throws Exception {
        old.begin(pool, BILL).commit();
        next.begin(pool, BILL).commit();

        assertThat(bills()).isEqualTo(2);
        assertThat(linesWith("not fenced", "advisory locks")).isOne();
    }
}
