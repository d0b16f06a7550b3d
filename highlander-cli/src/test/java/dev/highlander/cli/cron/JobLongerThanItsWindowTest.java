package dev.highlander.cli.cron;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.Wrapper;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A process that had waited for the key compared the last success with the present time, so a slow job ran on every machine. */
class JobLongerThanItsWindowTest extends Crontab {
    @Test
    void a_success_counts_for_all_that_have_waited_for_it() throws Exception {
        Wrapper holder = start("web-0", "--if-free", HANGS + "; exit 3");
        holder.awaitOut("ran");
        Wrapper first = start("web-1", "--once-per 1ms --time-limit 1h", RUNS);
        Wrapper second = start("web-2", "--once-per 1ms --time-limit 1h", RUNS);
        first.awaitErr("standing by");
        second.awaitErr("standing by");

        holder.write("go\n");

        assertThat(first.await()).as("%s", first).isZero();
        assertThat(second.await()).as("%s", second).isZero();
        assertThat(Stream.concat(first.out().stream(), second.out().stream())).containsExactly("ran");
        assertThat(record().history())
                .extracting(run -> run.outcome() + " " + run.detail())
                .containsExactly("SKIPPED already succeeded", "SUCCEEDED ", "FAILED exit status 3");
    }
}
