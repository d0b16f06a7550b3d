package dev.highlander;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.highlander.Receipt.Outcome;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.job.Schedule;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Node;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** A request that changes nothing must not report a plain success. These tests use real nodes, on lock files. */
@Tag("thorough")
class RequestReceiptsTest extends NodesOfOneMachine {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static Singleton relay(Highlander node) {
        return node.start(ChildSpec.service("relay", () -> () -> {}));
    }

    private static Singleton running(Highlander node) throws InterruptedException {
        Singleton relay = relay(node);
        assertThat(relay.awaitRunning(TIMEOUT)).isTrue();
        return relay;
    }

    @Test
    @Execution(CONCURRENT)
    void a_misspelt_name_changes_nothing_unless_it_is_forced() throws Exception {
        Highlander web = node("web-1");
        running(web);

        Receipt drain = web.request(Request.drain("web1"));
        Receipt resume = web.request(Request.resume("rely"));

        assertThat(drain.outcome()).isEqualTo(Outcome.UNKNOWN_NAME);
        assertThat(drain.message()).endsWith("Did you mean web-1?");
        assertThat(resume.outcome()).isEqualTo(Outcome.UNKNOWN_NAME);
        assertThat(resume.message()).endsWith("Did you mean relay?");
        assertThat(web.status().standstills()).isEmpty();
        assertThat(web.request(Request.drain("web1").force()).succeeded()).isTrue();
        assertThat(web.status().standstills()).extracting(Standstill::name).containsExactly("web1");
    }

    @Test
    @Execution(CONCURRENT)
    void the_old_record_of_a_renamed_job_can_be_forgotten_while_the_job_runs() throws Exception {
        Highlander web = node("web-1");
        Schedule often = Schedule.fixedRate(Duration.ofMillis(100));
        Semaphore runs = new Semaphore(0);
        try (Singleton before = web.start(web.jobs("digest", JobSpec.of("run", often, run -> runs.release())))) {
            assertThat(before.awaitRunning(TIMEOUT)).isTrue();
            assertThat(runs.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
        runs.drainPermits();
        web.start(web.jobs("digest", JobSpec.of("send", often, run -> runs.release())));
        assertThat(runs.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();

        Awaitility.await() // a busy node may miss the question
                .atMost(TIMEOUT)
                .until(() -> web.request(Request.forget("digest", "run")).succeeded());

        runs.drainPermits();
        assertThat(runs.tryAcquire(2, TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(web.history()).extracting(JobStatus::name).containsExactly("send");
    }

    @Test
    @Execution(CONCURRENT)
    void an_undrain_says_which_drain_still_holds() throws Exception {
        LocalLocks locks = LocalLocks.builder().directory(directory).open();
        opened.add(locks);
        Highlander unnamed = Highlander.with(locks).withoutShutdownHook();
        nodes.add(unnamed);
        Singleton relay = running(unnamed);
        String machine = Node.here().lastingName();
        Receipt drain = unnamed.request(Request.drain(machine));
        assertThat(drain.succeeded()).as("%s", drain).isTrue();
        assertThat(drain.warnings()).anyMatch(warning -> warning.contains("No other node waits for relay"));

        Receipt undrain = unnamed.request(Request.undrain(Node.here().name()));

        assertThat(undrain.outcome()).isEqualTo(Outcome.NOT_DONE);
        assertThat(undrain.message()).contains("under the name " + machine + ".");
        assertThat(relay.standstill()).isPresent();
    }

    @Test
    @Execution(CONCURRENT)
    void a_step_down_waits_for_the_stop_and_warns_if_no_other_node_waits() throws Exception {
        Highlander a = node("a");
        AtomicBoolean hasStopped = new AtomicBoolean();
        Singleton relay = a.start(ChildSpec.service("relay", () -> () -> {
                    // The child ends only after a whole exchange with the nodes.
                    assertThat(a.status().keys()).hasSize(1);
                    hasStopped.set(true);
                })
                .shutdown(Shutdown.forEver()));
        assertThat(relay.awaitRunning(TIMEOUT)).isTrue();

        Receipt stepDown = a.request(Request.stepDown("relay"));

        assertThat(hasStopped).isTrue();
        assertThat(stepDown.succeeded()).isTrue();
        assertThat(stepDown.warnings()).anyMatch(warning -> warning.startsWith("No other node waits for relay"));
        assertThat(a.request(Request.stepDown("relay")).message()).contains("after a step-down");
    }

    @Test
    @Execution(CONCURRENT)
    void a_move_back_after_a_step_down_names_the_step_down() throws Exception {
        Highlander a = node("a");
        running(a).stepDown(Duration.ofMinutes(5));
        Singleton second = running(node("b"));

        Receipt move = a.request(Request.move("relay", "a"));

        assertThat(move.outcome()).isEqualTo(Outcome.NOT_DONE);
        assertThat(move.message()).contains("after a step-down", "Try again in");
        assertThat(second.isRunning()).isTrue();
    }

    @Test
    @Execution(CONCURRENT)
    void a_node_that_takes_only_stored_requests_keeps_its_key_and_says_why() throws Exception {
        Highlander a = node("a").storedRequestsOnly();
        Singleton relay = running(a);
        opened.get(0).messages().orElseThrow().send(RequestText.of("standstill key relay 1 passing mallory"));

        Receipt stepDown = a.request(Request.stepDown("relay"));

        assertThat(stepDown.outcome()).isEqualTo(Outcome.NOT_DONE);
        assertThat(stepDown.message()).contains("obeys only requests that the lock service has stored");
        assertThat(a.status().standstills()).isEmpty();
        assertThat(relay.isRunning()).isTrue();
        assertThat(a.request(Request.pause("relay")).succeeded()).isTrue();
        assertThat(relay.isRunning()).isFalse();
    }

    @Test
    @Execution(CONCURRENT)
    void a_damaged_note_stops_its_key_and_shows_until_a_request_replaces_it() throws Exception {
        Highlander a = node("a");
        Singleton relay = running(a);
        String id = SharedRecord.nameOf("key relay");
        opened.get(0)
                .notes()
                .orElseThrow()
                .keep(id, "standstill ke")
                .toCompletableFuture()
                .get();

        assertThat(a.status().gaps()).anyMatch(gap -> gap.contains(id));
        assertThat(relay.standstill()).isPresent();

        assertThat(a.request(Request.resume("relay")).succeeded()).isTrue();
        assertThat(relay.awaitRunning(TIMEOUT)).isTrue();
        assertThat(a.status().gaps()).isEmpty();
    }
}
