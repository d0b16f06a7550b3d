package dev.highlander;

import static java.time.Duration.ofDays;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Node;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link Highlander#runNow} on nodes with lock files. */
@Tag("slow")
class AwaitedRunTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Schedule LATER = Schedule.fixedRate(ofDays(1)).initialDelay(ofDays(1));

    @TempDir
    Path directory;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    @AfterEach
    void closeAll() throws Exception {
        mayEnd.countDown();
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private Highlander node(String name) {
        LocalLocks locks =
                LocalLocks.builder().directory(directory).node(Node.named(name)).open();
        opened.push(locks);
        return Highlander.with(locks).withoutShutdownHook();
    }

    private Singleton reportsOn(Highlander node) {
        Singleton reports = node.schedule(JobSpec.listing("reports", ofDays(1), jobs -> {
                    jobs.add("acme", () -> LATER, run -> {
                        if (Term.current().orElseThrow() != run.term()) {
                            throw new IllegalStateException("The thread lacks the term of its run.");
                        }
                    });
                    jobs.add("slow", () -> LATER, run -> mayEnd.await());
                    jobs.add("broken", () -> LATER, run -> {
                        throw new IOException("on purpose");
                    });
                })
                .errorHandler((run, error) -> {}));
        opened.push(reports);
        return reports;
    }

    private Highlander holder() throws Exception {
        Highlander holder = node("a");
        assertThat(reportsOn(holder).awaitRunning(LONG)).isTrue();
        assertThat(holder.runNow("reports", "reports", LONG).outcome()).isEqualTo(Outcome.SUCCEEDED);
        return holder;
    }

    @Test
    void any_node_gets_the_outcome_and_can_stop_a_listed_job() throws Exception {
        Highlander holder = holder();
        Highlander other = node("b");

        assertThat(holder.runNow("reports", "broken", LONG).outcome()).isEqualTo(Outcome.FAILED);
        RunRecord first = other.runNow("reports", "acme", LONG);
        assertThat(first).extracting(RunRecord::outcome, RunRecord::node).containsExactly(Outcome.SUCCEEDED, "a");
        assertThat(other.runNow("reports", "acme", LONG)).isNotEqualTo(first);
        assertThatIllegalStateException().isThrownBy(() -> other.runNow("reports", "nobody", LONG));

        assertThatThrownBy(() -> other.runNow("reports", "slow", Duration.ofMillis(1)))
                .isInstanceOf(TimeoutException.class);
        while (!other.request(Request.stop("reports", "slow")).succeeded()) { // the run may not have begun yet
            assertThat(other.history())
                    .filteredOn(job -> job.name().equals("slow"))
                    .allMatch(job -> job.history().stream().allMatch(RunRecord::isOpen));
        }

        var _ = other.request(Request.forget("reports"));
        assertThat(other.history()).map(JobStatus::name).contains("acme", "broken", "slow");
    }

    @Test
    void the_refusal_of_an_unknown_name_points_to_the_listed_jobs() throws Exception {
        for (Highlander asker : List.of(holder(), node("b"))) {
            assertThat(asker.request(Request.runNow("reports", "nobody")).message())
                    .contains("highlander history reports");
        }
    }

    @Test
    void simultaneous_requests_on_a_standby_all_get_an_answer() throws Exception {
        var _ = holder();
        Highlander standby = node("b");
        var _ = reportsOn(standby);
        Callable<RunRecord> press = () -> standby.runNow("reports", "acme", LONG);

        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<RunRecord> answer : threads.invokeAll(Collections.nCopies(4, press))) {
                assertThat(answer.get().outcome()).isEqualTo(Outcome.SUCCEEDED);
            }
        }
    }

    @Test
    void a_job_without_stored_records_gets_its_outcome_too() throws Exception {
        FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();
        opened.push(locks);
        locks.storeJobRecords(false);
        Highlander node = Highlander.with(locks).withoutShutdownHook();
        Singleton job = node.schedule("export", LATER, run -> {});
        opened.push(job);
        assertThat(job.awaitRunning(LONG)).isTrue();

        assertThat(node.runNow("export", "export", LONG).outcome()).isEqualTo(Outcome.SUCCEEDED);
    }
}
