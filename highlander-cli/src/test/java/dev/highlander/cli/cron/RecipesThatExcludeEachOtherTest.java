package dev.highlander.cli.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import org.junit.jupiter.api.Test;

/** The guide's cron line needed a ledger, and its service had none, so a namespace could have only one of them. */
class RecipesThatExcludeEachOtherTest extends PostgresCrontab {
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
        Wrapper alert = highlander("history", "--key", "backup", "--succeeded-within", "26h");
        assertThat(alert.await()).as("%s", alert).isZero();
    }
}
