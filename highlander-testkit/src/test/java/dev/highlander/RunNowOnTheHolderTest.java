package dev.highlander;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.job.JobSpec;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord;
import dev.highlander.job.Schedule;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import dev.highlander.testkit.ManualTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The test plays the asker, in virtual time, so that it can repeat and delay its texts. */
class RunNowOnTheHolderTest {
    private static final String REQUEST =
            SharedRecord.nameOf("job-start " + JobRecord.idOf(Key.of("report"), "report"));

    private final ManualTime time = ManualTime.create();
    private final SharedLocks shared = new SharedLocks(time);
    private final JobRecords store = shared.store.jobRecords();
    private final Messages asker = shared.open("asker").messages().orElseThrow();
    private final List<String> heard = new ArrayList<>();
    private final List<String> runs = new ArrayList<>();
    private final List<Highlander> nodes = new ArrayList<>();
    private final JobSpec hourly = JobSpec.of("report", Schedule.cron("@hourly"), this::note);

    RunNowOnTheHolderTest() {
        asker.listen(heard::add);
    }

    @AfterEach
    void stopAll() {
        nodes.forEach(this::stop);
        time.close();
    }

    private void note(Run run) {
        runs.add(run.term().node() + (run.isByHand() ? " by hand" : " tick"));
    }

    private Highlander node(String name, JobSpec job, boolean onlyStored) {
        Highlander node = Highlander.with(shared.open(name)).withoutShutdownHook();
        nodes.add(node);
        (onlyStored ? node.storedRequestsOnly() : node).schedule(job);
        time.advance(ofSeconds(5));
        return node;
    }

    private void stop(Highlander node) {
        node.singletons().forEach(each -> ((OpenSingleton) each).beginToClose());
        time.advance(ofSeconds(1));
    }

    private List<String[]> say(String text, String answer) {
        heard.clear();
        asker.send(text);
        time.advance(ofSeconds(1));
        return heard.stream()
                .filter(each -> each.startsWith(answer))
                .map(each -> each.split(" ", -1))
                .toList();
    }

    /** Returns a request with the holder's ticket. */
    private String request(String proof) {
        String[] offer = say("job-find 1 report", "job-offer").stream()
                .filter(words -> words[7].equals("here"))
                .findFirst()
                .orElseThrow();
        return String.join(" ", "job-start 1", offer[2], offer[3], "report report", proof, "anna");
    }

    private String stored() {
        String request = request("record");
        assertThat(store.replace(REQUEST, "", request)).isTrue();
        return request;
    }

    private List<String> verdicts(String text) {
        return say(text, "job-answer").stream().map(words -> words[4]).toList();
    }

    @ParameterizedTest(name = "store: {0}, anybody: {1}, only stored: {2}, proof: {3}")
    @CsvSource({
        "true,  false, false, none,   needs_record",
        "true,  false, false, job,    needs_record",
        "true,  false, false, record, record_not_found",
        "true,  true,  false, none,   begins",
        "true,  true,  true,  none,   needs_record",
        "false, false, false, none,   not_for_anybody",
        "false, false, false, record, not_for_anybody",
        "false, false, false, job,    begins",
        "false, false, true,  job,    only_stored",
        "false, true,  false, none,   begins",
        "false, true,  true,  none,   only_stored",
    })
    void a_text_alone_starts_a_run_only_where_that_is_allowed(
            boolean stores, boolean anybody, boolean onlyStored, String proof, String decision) {
        shared.store.storeJobRecords(stores);
        node("a", anybody ? hourly.startedByAnybody() : hourly, onlyStored);

        assertThat(verdicts(request(proof))).containsExactly(decision);

        assertThat(runs).hasSize(decision.equals("begins") ? 1 : 0);
    }

    /** No run is open, so a stop that passes the check of its right gets {@code not_running}. */
    @ParameterizedTest(name = "store: {0}, only stored: {1}, proof: {2}")
    @CsvSource({
        "true,  false, none,   needs_record",
        "true,  false, job,    needs_record",
        "true,  false, record, record_not_found",
        "false, false, none,   not_for_anybody",
        "false, true,  job,    only_stored",
        "false, false, job,    not_running",
    })
    void a_stop_needs_a_right_even_if_anybody_may_start_the_job(
            boolean stores, boolean onlyStored, String proof, String decision) {
        shared.store.storeJobRecords(stores);
        node("a", hourly.startedByAnybody(), onlyStored);

        assertThat(verdicts(request(proof).replace("job-start", "job-stop") + " 1 0 1"))
                .containsExactly(decision);
    }

    @Test
    void a_stored_request_is_consumed_and_replaces_no_tick_and_a_standby_sees_its_run() {
        node("a", hourly, true);
        Highlander standby = node("b", hourly, true);

        assertThat(verdicts(stored())).containsExactly("begins");

        assertThat(store.readAll()).doesNotContainKey(REQUEST);
        time.advance(ofSeconds(10));
        assertThat(standby.jobs().get(0).history())
                .extracting(RunRecord::detail)
                .containsExactly("asked by anna");
        time.advance(ofHours(1));
        assertThat(runs).containsExactly("a by hand", "a tick");
    }

    @Test
    void a_repeated_text_gets_the_same_answer_and_no_second_run() {
        node("a", hourly.startedByAnybody(), false);
        String request = request("none");

        asker.send(request + ";" + request);
        for (int second = 0; second < 200; second++) {
            assertThat(verdicts(request))
                    .isNotEmpty()
                    .isSubsetOf(second < 50 ? List.of("begins") : List.of("begins", "expired"));
        }

        assertThat(runs).containsExactly("a by hand");
    }

    @Test
    void the_next_holder_ignores_the_request() {
        Highlander a = node("a", hourly.startedByAnybody(), false);
        Highlander b = node("b", hourly.startedByAnybody(), false);
        String request = request("none");
        assertThat(verdicts(request)).containsExactly("begins");

        stop(a);

        assertThat(b.singletons().get(0).isRunning()).isTrue();
        assertThat(verdicts(request)).isEmpty();
        assertThat(runs).containsExactly("a by hand");
    }

    @Test
    void a_request_that_a_dead_asker_has_left_starts_nothing_later() {
        node("a", hourly, false);
        String left = stored();
        time.advance(ofMinutes(1));

        assertThat(verdicts(left)).containsExactly("expired");
        time.advance(ofMinutes(2));
        assertThat(verdicts(request("record"))).containsExactly("record_not_found");

        assertThat(runs).isEmpty();
    }

    @Test
    void a_store_that_fails_starts_nothing() {
        node("a", hourly, false);
        String request = stored();
        shared.store.cutOff();

        assertThat(verdicts(request)).containsExactly("store_failed");

        shared.store.reconnect();
        assertThat(verdicts(request)).containsExactly("store_failed");
        assertThat(runs).isEmpty();
    }
}
