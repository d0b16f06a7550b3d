package dev.highlander.listeners;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.jdbc.datasource.TermDataSource;
import java.sql.Connection;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that the strict fence can't cover goes on, and gets one warning. */
@Tag("thorough")
class UnfencedTest extends FenceFixture {
    private static final String LOCK = "function pg_catalog.pg_advisory_xact_lock_shared";
    private static final String HIDE_LOCKS =
            "alter " + LOCK + "(bigint) rename to hidden; alter " + LOCK + "(int, int) rename to hidden;";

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
