package dev.highlander.listeners;

import static dev.highlander.listeners.ListenerContract.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mchange.v2.c3p0.ComboPooledDataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.jdbc.datasource.TermDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** The sessions that {@link TermDataSource#of} ends on Postgres, and those that it spares. */
@Tag("thorough")
class DefaultFenceTest extends FenceFixture {
    private static final String MARKS = "select count(*) from pg_locks l, pg_database d"
            + " where locktype = 'advisory' and database = d.oid and datname = current_database()";

    @ParameterizedTest
    @ValueSource(
            classes = {
                HikariDataSource.class,
                org.apache.tomcat.jdbc.pool.DataSource.class,
                BasicDataSource.class,
                ComboPooledDataSource.class,
                PGSimpleDataSource.class
            })
    void an_earlier_transaction_neither_blocks_the_successor_nor_commits(Class<? extends DataSource> type)
            throws Exception {
        DataSource pool = TermDataSource.of(pool(type, url));
        Connection left = old.begin(pool, BILL);

        successor().begin(pool, BILL).commit();

        assertThatThrownBy(left::commit).isInstanceOf(SQLException.class);
        assertThat(bills()).isOne();
    }

    @Test
    void a_rollback_to_a_savepoint_from_before_the_mark_keeps_the_transaction_fenced() throws Exception {
        assertTakesOver(
                url, false, true, IsolatedHolder.SET_SAVEPOINT, BILL, IsolatedHolder.ROLL_BACK_TO_SAVEPOINT, BILL);
        assertTakesOver(newDatabase(), false, false, "savepoint a", BILL, "rollback to a", BILL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"savepoint a", "listen orders", "notify orders"})
    void a_mark_takes_no_snapshot_before_the_first_query(String leading) throws Exception {
        Connection connection = next.begin(tied(url), "set transaction isolation level repeatable read", leading);

        judge.update(BILL);

        assertThat(ask(connection, "select bills from orders")).isEqualTo("1");
    }

    /** The last text gives the session its marks before it changes the role. */
    @ParameterizedTest
    @ValueSource(strings = {"set local role %s", "set role %s; commit", "commit; set role %s"})
    void a_role_that_may_take_no_mark_fails_no_work(String change) throws Exception {
        String role = "tenant_" + Integer.toHexString(change.hashCode());
        judge.execute(
                "create role " + role + "; grant all on orders to " + role + "; revoke all on function"
                        + " pg_advisory_xact_lock_shared(bigint), pg_advisory_lock_shared(bigint), pg_advisory_unlock_shared(bigint) from public");
        HikariDataSource pool = pool(url);
        pool.setMaximumPoolSize(1);
        Connection connection = next.begin(TermDataSource.of(pool));
        connection.setAutoCommit(change.startsWith("commit"));
        connection.createStatement().execute(change.formatted(role));

        String session = ask(connection, BILL + " returning current_user || pg_backend_pid()");
        connection.setAutoCommit(true);
        connection.close();

        assertThat(bills()).isOne();
        assertThat(session).isEqualTo(role + ask(transaction(pool), "select pg_backend_pid()"));
    }

    @Test
    void a_long_write_in_autocommit_mode_is_ended() throws Exception {
        DataSource pool = tied(url);
        Future<Integer> write = inBackground(
                () -> old.asLoop(() -> new JdbcTemplate(pool).update(BILL + " where pg_sleep(600) is not null")));
        awaitWait("PgSleep");

        successor().begin(pool, BILL).commit();

        assertThatThrownBy(() -> write.get(2, TimeUnit.MINUTES)).hasRootCauseInstanceOf(SQLException.class);
        assertThat(bills()).isOne();
    }

    /** A sidecar may have accepted a write for such a session. */
    @Test
    void only_after_a_failure_a_term_ends_the_long_idle_sessions_of_other_nodes_with_its_login() throws Exception {
        judge.execute("create role night login password 'night'; grant all on orders to night");
        Holder afterFailure = new Holder("shop", "billing", FenceableLocks.IDENTITY, true);
        String own = idleSession(afterFailure, url);
        String ofOtherLogin = idleSession(old, url + "&user=night&password=night");
        String ofOld = idleSession(old, url);
        String idle =
                "select pid::text from pg_stat_activity where datname = current_database() and query like 'update%'"
                        + " and state = 'idle' and state_change < now() - interval '2 s'";
        soon().until(() -> judge.queryForList(idle, String.class).size() == 3);

        successor().begin(tied(url), "select 1").commit();
        assertThat(judge.queryForList(idle, String.class)).containsOnly(own, ofOtherLogin, ofOld);
        afterFailure.begin(tied(url), "select 1").commit();

        soon().untilAsserted(
                        () -> assertThat(judge.queryForList(idle, String.class)).containsOnly(own, ofOtherLogin));
    }

    private String idleSession(Holder holder, String at) throws Exception {
        Connection connection = holder.begin(tied(at));
        connection.setAutoCommit(true);
        return ask(connection, BILL + " returning pg_backend_pid()");
    }

    @Test
    void a_pool_that_sets_a_role_ends_the_sessions_of_its_login() throws Exception {
        judge.execute("create role till; create role cashier login password 'cashier' in role till;"
                + " grant all on orders to till");
        HikariDataSource pool = pool(url + "&user=cashier&password=cashier");
        pool.setConnectionInitSql("set role till");
        old.begin(TermDataSource.of(pool), BILL);

        Connection working = successor().begin(TermDataSource.of(pool), BILL);

        assertThat(ask(working, "select current_user")).isEqualTo("till");
    }

    @Test
    void the_fence_spares_other_deployments_and_keys() throws Exception {
        List<Connection> innocent = List.of(
                new Holder("shop", "billing", "staging").begin(tied(url), "select 1"),
                new Holder("shop", "billing", "").begin(tied(url), "select 1"),
                new Holder("shop", "billing", "test").begin(fenced(url), "select 1"),
                new Holder("shop", "mail").begin(tied(url), "select 1"));

        successor().begin(tied(url), BILL).commit();
        new Holder("shop", "billing", "").begin(tied(url), BILL).commit();

        assertThat(innocent).allSatisfy(each -> assertThat(each.isValid(60)).isTrue());
    }

    @Test
    void the_strict_fence_needs_no_identity_and_finds_the_work_of_the_default() throws Exception {
        Connection withoutIdentity = new Holder("shop", "billing", "").begin(fenced(url), "select 1");
        Connection byDefault = old.begin(tied(url), "select 1");

        new Holder("shop", "billing", "").begin(fenced(url), BILL).commit();
        assertThat(withoutIdentity.isValid(60)).isFalse();
        successor().begin(fenced(url), BILL).commit();
        assertThat(byDefault.isValid(60)).isFalse();
    }

    @Test
    void the_fence_spares_a_request_on_the_connection_of_an_earlier_write() throws Exception {
        HikariDataSource pool = pool(url);
        pool.setMaximumPoolSize(1);
        old.asLoop(() -> new JdbcTemplate(TermDataSource.of(pool)).update(BILL));
        Connection request = transaction(pool, "select 1");

        successor().begin(tied(url), BILL).commit();

        assertThat(request.isValid(60)).isTrue();
    }

    @Test
    void the_fence_spares_a_request_that_continues_an_open_transaction() throws Exception {
        DataSource pool = pool(org.apache.tomcat.jdbc.pool.DataSource.class, url);
        ((org.apache.tomcat.jdbc.pool.DataSource) pool).setInitialSize(1);
        Connection left = old.begin(TermDataSource.of(pool), "set local work_mem = '7MB'", "select 1");
        left.close();
        Connection request = transaction(pool);

        successor().begin(tied(url), BILL).commit();

        assertThat(ask(request, "show work_mem")).isEqualTo("7MB");
    }

    @Test
    void the_fence_spares_a_connection_that_a_handler_has_kept_for_other_work() throws Exception {
        Connection kept = old.asHandler(() -> {
            Connection connection = tied(url).getConnection();
            connection.createStatement().execute(BILL);
            return connection;
        });
        kept.setAutoCommit(false);
        ask(kept, "select 1");

        successor().begin(tied(url), BILL).commit();

        assertThat(kept.isValid(60)).isTrue();
    }

    /** The manual lists these limits. */
    @ParameterizedTest
    @ValueSource(strings = {"select", "wrapper", "other thread", "unlock all"})
    void a_long_statement_without_marks_goes_on(String why) throws Exception {
        DataSource source = why.equals("wrapper") ? TermDataSource.of(new DelegatingDataSource(pool(url))) : tied(url);
        Callable<Boolean> work = () -> {
            try (Connection connection = source.getConnection()) {
                if (why.equals("unlock all")) {
                    connection.createStatement().execute("do 'begin perform pg_advisory_unlock_all(); end'");
                }
                String sql = why.equals("select") ? "select pg_sleep(600)" : "do 'begin perform pg_sleep(600); end'";
                return connection.createStatement().execute(sql);
            }
        };
        Future<Boolean> statement = inBackground(why.equals("other thread") ? work : () -> old.asLoop(work));
        awaitWait("PgSleep");

        successor().begin(tied(url), BILL).commit();
        cancelSleep();

        assertThatThrownBy(() -> statement.get(2, TimeUnit.MINUTES))
                .cause()
                .hasFieldOrPropertyWithValue("SQLState", "57014");
    }

    @Test
    void a_woken_handler_writes_nothing_in_autocommit_mode() throws Exception {
        old.asHandler(() -> {
            try (Connection connection = tied(url).getConnection()) {
                old.endTrust();
                return assertThatThrownBy(() -> connection.createStatement().execute(BILL))
                        .hasFieldOrPropertyWithValue("SQLState", "08003");
            }
        });

        assertThat(bills()).isZero();
        assertThat(old.hasKeptMessage).isTrue();
    }

    @Test
    void without_the_permission_it_warns_once_and_the_work_goes_on() throws Exception {
        judge.execute("create role temp login password 'temp'; grant all on orders to temp");
        Connection left = old.begin(tied(url), "select 1");
        String session = "session " + ask(left, "select pg_backend_pid()");
        Holder successor = successor();

        successor.begin(tied(url + "&user=temp&password=temp"), BILL).commit();
        successor.begin(tied(url + "&user=temp&password=temp"), BILL).commit();

        assertThat(linesWith(session, "pg_signal_backend")).isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg_locks",
                "function pg_advisory_xact_lock_shared(bigint)",
                "function pg_advisory_unlock_shared(bigint)"
            })
    void if_the_server_refuses_its_sql_the_work_goes_on_and_the_log_says_so_for_each_pool(String revoked)
            throws Exception {
        String role = "refused_" + Integer.toHexString(revoked.hashCode());
        judge.execute("create role " + role + " login password 'x'; grant all on orders to " + role + "; revoke all on "
                + revoked + " from public");
        HikariDataSource pool = pool(url + "&password=x&user=" + role);
        pool.setAutoCommit(false);
        pool.setConnectionInitSql("set work_mem = '7MB'");
        Holder holder = new Holder("shop", role);

        Connection first = holder.begin(TermDataSource.of(pool), BILL);
        first.commit();
        holder.asLoop(() -> new JdbcTemplate(tied(url + "&password=x&user=" + role)).update(BILL));

        assertThat(ask(first, "show work_mem")).isEqualTo("7MB");
        assertThat(bills()).isEqualTo(2);
        assertThat(linesWith("not fenced", "permission denied")).isEqualTo(2);
    }

    @Test
    void an_unfenced_source_sets_no_mark_even_among_others() throws Exception {
        old.begin(TermDataSource.unfenced(pool(url)), "select 1");
        old.begin(TermDataSource.unfenced(new DelegatingDataSource(tied(url))), "select 1");
        old.begin(TermDataSource.of(new DelegatingDataSource(TermDataSource.unfenced(pool(url)))), "select 1");

        assertThat(judge.queryForObject(MARKS, Integer.class)).isZero();
    }

    @Test
    void a_term_ends_the_session_of_its_own_lost_connection_before_its_next_statement() throws Exception {
        Holder alone = new Holder("shop", "billing", "");
        Connection other = alone.begin(tied(url));
        SilentProxy wire = wire();
        Connection lost = alone.begin(tied(through(wire)), BILL);

        wire.reset(false);
        assertThatThrownBy(() -> ask(lost, "select 1")).isInstanceOf(SQLException.class);

        assertThat(ask(other, BILL + " returning bills")).isEqualTo("1");
    }

    @Test
    void a_read_costs_no_round_trip_a_write_two_and_a_transaction_one() throws Exception {
        SilentProxy wire = wire();
        HikariDataSource pool = pool(through(wire));
        pool.setMaximumPoolSize(1);

        assertThat(extraRoundTrips(wire, pool, TermDataSource.of(pool), old.term))
                .containsExactly(0L, 2L, 1L);
    }

    /** Pgpool-II would take a mark for a write, and send the rest of the transaction to the primary. */
    @Test
    void a_read_only_transaction_gets_no_mark() throws Exception {
        Connection report = old.begin(tied(url));
        int before = judge.queryForObject(MARKS, Integer.class);

        report.setReadOnly(true);
        ask(report, "select bills from orders");

        assertThat(judge.queryForObject(MARKS, Integer.class)).isEqualTo(before);
    }

    /** The pool gives other threads its oldest idle connection first, and this thread the one that it has closed last. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_task_gets_its_session_again(boolean closesOnAnotherThread) throws Exception {
        HikariDataSource pool = pool(url);
        DataSource tied = closesOnAnotherThread ? TermDataSource.ofPool(pool) : TermDataSource.of(pool);
        String pid = "select pg_backend_pid()";
        Connection request = pool.getConnection();

        old.asLoop(() -> {
            String own = new JdbcTemplate(tied).queryForObject(pid, String.class);
            inBackground(() -> {
                        request.close();
                        return true;
                    })
                    .get(2, TimeUnit.MINUTES);
            return assertThat(new JdbcTemplate(tied).queryForObject(pid, String.class))
                    .isEqualTo(own);
        });
    }
}
