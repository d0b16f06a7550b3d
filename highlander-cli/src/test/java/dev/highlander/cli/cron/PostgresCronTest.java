package dev.highlander.cli.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.InProcess.Answer;
import dev.highlander.cli.NeedsUnix;
import dev.highlander.cli.Wrapper;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.postgres.PostgresLedger;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Lines of a crontab on Postgres, with and without a ledger. */
@NeedsUnix
class PostgresCronTest extends Crontab {
    private static final String LINE = "--ledger --once-per 12h --quiet";

    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private String url = server.libpqUrl(database);

    @Override
    void closePlace() {
        server.dropDatabase(database);
    }

    @Override
    Map<String, String> place() {
        return Map.of("DATABASE_URL", url, "HIGHLANDER_LEASE", "8s");
    }

    /** Lets later lines connect as a role that may use the present tables, and create none. */
    private void loseTheRightToCreate() throws SQLException {
        String role = "cron_" + database;
        execute("create role " + role + " login password 'x'; grant all on all tables in schema public to " + role);
        url = "postgres://" + role + ":x@127.0.0.1:" + server.port() + "/" + database;
    }

    private void execute(String sql) throws SQLException {
        try (Connection admin = DriverManager.getConnection(server.url(database));
                Statement statement = admin.createStatement()) {
            statement.execute(sql);
        }
    }

    /** A success may be stored only in {@code highlander_runs}, so the test deletes the job's record. */
    @Test
    void a_success_in_the_ledger_counts_unless_it_was_by_hand_or_lies_in_the_future() throws Exception {
        assertThat(run(0, LINE, RUNS).out()).containsExactly("ran");
        execute("delete from highlander_jobs");
        assertThat(run(0, LINE, RUNS).out()).isEmpty();

        execute("update highlander_runs set began = began - interval '1 day'");
        run(0, "--ledger", RUNS);
        execute("insert into highlander_runs select classid, objid, objsubid, 0, key, 'web-0',"
                + " now() + interval '400 days', ended, 0, true from highlander_runs limit 1");
        Wrapper night = run(0, LINE, RUNS);

        assertThat(night.out()).containsExactly("ran");
        assertThat(night.toString()).contains("on web-0 lies in the future");

        execute("drop table highlander_jobs");
        loseTheRightToCreate();
        Wrapper withoutTable = run(0, LINE, RUNS);

        assertThat(withoutTable.out()).isEmpty();
        assertThat(withoutTable.toString()).contains("--once-per uses only the ledger", "create table");
    }

    /** All nodes of a namespace must agree on the ledger, and the guide's service has none. */
    @Test
    void the_cron_line_works_beside_a_service_without_a_ledger() throws Exception {
        Wrapper service = highlander("run", "--key", "mail-relay", "--", "sh", "-c", HANGS);
        service.awaitErr("settling");
        String line = "--once-per 1h --time-limit 4h --quiet";

        Wrapper first = start("web-1", line, RUNS);
        Wrapper second = start("web-2", line, RUNS);

        assertThat(first.await()).as("%s", first).isZero();
        assertThat(second.await()).as("%s", second).isZero();
        assertThat(first.out().size() + second.out().size()).isOne();
        assertThat(first.toString() + second).doesNotContain("settling", "standing by", "running", "does not run");
        service.awaitOut("ran");
        Answer alert = ask("history", "--key", "backup", "--succeeded-within", "26h");
        assertThat(alert.status()).as("%s", alert).isZero();
    }

    /** A machine that leaves the job out must not appear in the ledger with a failed start. */
    @Test
    void a_failure_is_no_success_and_a_skip_is_no_failure() throws Exception {
        run(3, "--ledger --once-per 12h", "exit 3");
        assertThat(run(0, "--ledger --once-per 12h", RUNS).out()).containsExactly("ran");
        Wrapper skipped = run(0, "--ledger --once-per 12h", RUNS);

        Answer history = ask("history", "--key", "backup");

        assertThat(history.status()).isZero();
        assertThat(history.out().get(1)).contains("  skipped  ");
        assertThat(history.out().subList(1, 3)).noneMatch(line -> line.contains("fail"));
        assertThat(history.out().get(3)).containsPattern("failed +3 ");
        assertThat(skipped.err()).noneMatch(line -> line.contains("running sh"));
    }

    /** The constraint refuses the first two writes of the outcome. */
    @Test
    void an_outcome_is_recorded_when_the_store_is_back() throws Exception {
        execute(String.join(";", PostgresLedger.jobRecords("public", List.of())));
        execute("create sequence tries; alter table highlander_jobs add check"
                + " (case when record like '%failed%' then nextval('tries') > 2 else true end)");

        run(3, "--time-limit 1h --lease 15s", "exit 3");

        assertThat(ask("history", "--key", "backup").toString()).contains("exit status 3");
    }

    @Test
    void history_works_for_a_role_that_may_only_read_the_ledger() throws Exception {
        run(3, "--ledger --if-free", "exit 3");
        loseTheRightToCreate();
        execute("revoke insert, update, delete on all tables in schema public from cron_" + database);
        execute("revoke all on highlander_runs from cron_" + database);

        Answer history = ask("history");
        assertThat(history.status()).as("%s", history).isZero();
        assertThat(history.out().get(1)).contains("  failed   -  ");
        assertThat(history.err()).anyMatch(line -> line.contains("public.highlander_runs"));

        execute("drop table highlander_runs");
        assertThat(ask("history").out().get(1)).contains("  failed   -  ");
    }
}
