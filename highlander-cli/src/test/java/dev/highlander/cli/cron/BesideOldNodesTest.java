package dev.highlander.cli.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import org.junit.jupiter.api.Test;

/** Nodes of 0.2.0 know only {@code highlander_runs}. A test plays such a node by deleting the record of the job. */
class BesideOldNodesTest extends PostgresCrontab {
    private static final String LINE = "--ledger --once-per 12h --quiet";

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
}
