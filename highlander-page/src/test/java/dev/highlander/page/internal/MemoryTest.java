package dev.highlander.page.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Standstill;
import dev.highlander.Status;
import dev.highlander.internal.request.ClaimsMessage;
import dev.highlander.internal.request.ClaimsMessage.Claim;
import dev.highlander.internal.request.LivingNodes;
import dev.highlander.internal.request.MoveMessage.Share;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.page.internal.Picture.KeyView;
import dev.highlander.page.internal.Picture.NodeView;
import dev.highlander.page.internal.Picture.Permit;
import dev.highlander.page.internal.Picture.Presence;
import dev.highlander.page.internal.Picture.Site;
import dev.highlander.page.internal.Picture.State;
import dev.highlander.page.internal.Source.Declared;
import dev.highlander.page.internal.Source.Reading;
import dev.highlander.spi.TermHistory.Recorded;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemoryTest {
    private static final Instant START = Instant.parse("2027-03-27T03:00:00Z");
    private static final Key RELAY = Key.of("relay");

    private final Memory memory = new Memory(new Site("default", "a test", Permit.OFF, "", Permit.OFF, ""), START);
    private final List<JobStatus> jobs = new ArrayList<>();
    private final List<Standstill> standstills = new ArrayList<>();
    private final Map<Key, Declared> declared = new HashMap<>();
    private final List<String> silent = new ArrayList<>();
    private final List<ClaimsMessage> claims = new ArrayList<>();
    private Optional<List<Recorded>> ledger = Optional.empty();
    private Optional<Memory.Own> own = Optional.empty();

    private static Instant at(long second) {
        return START.plusSeconds(second);
    }

    private static Entry running(String node, long token, long since) {
        Holder holder = new Holder(node, Optional.empty(), OptionalLong.of(token), Optional.of(at(since)));
        return new Entry(RELAY, KeyDirectory.State.RUNNING, Optional.of(holder), Optional.of(List.of()));
    }

    private static Entry withoutTerm(Key key, KeyDirectory.State state, String node) {
        return new Entry(
                key,
                state,
                Optional.of(new Holder(node, Optional.empty(), OptionalLong.empty(), Optional.empty())),
                Optional.empty());
    }

    private static Recorded open(String node, long token, long began) {
        return new Recorded(RELAY, token, node, at(began), Optional.empty(), false, Optional.empty());
    }

    private static Recorded ended(String node, long token, long began, long ended, String reason) {
        return new Recorded(
                RELAY,
                token,
                node,
                at(began),
                Optional.of(at(ended)),
                reason.isEmpty(),
                Optional.of(reason).filter(text -> !text.isEmpty()));
    }

    private void job(boolean overdue, Outcome... outcomes) {
        List<RunRecord> runs = Stream.of(outcomes)
                .map(outcome -> new RunRecord(
                        START,
                        START,
                        1,
                        outcome,
                        1,
                        false,
                        "a",
                        1,
                        Optional.of(START),
                        Optional.of(START).filter(end -> outcome != Outcome.RUNNING),
                        ""))
                .toList();
        jobs.clear();
        jobs.add(new JobStatus(
                RELAY,
                "relay",
                "daily",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                overdue,
                true,
                Optional.empty(),
                runs,
                Map.of()));
    }

    private Picture read(long second, Entry... entries) {
        Reading reading = new Reading(
                new Status(List.of(entries), standstills, List.of()),
                jobs,
                true,
                declared,
                new LivingNodes(List.of(), silent, Map.of()),
                claims,
                List.of());
        BiPredicate<Key, Key> isListedAs = (key, listed) -> key.equals(RELAY) && listed.equals(Key.number(77));
        return memory.add(new Memory.Facts(reading, ledger, List.of(), isListedAs), own, at(second));
    }

    private static KeyView key(Picture picture) {
        assertThat(picture.keys()).hasSize(1);
        return picture.keys().get(0);
    }

    private static List<String> terms(Picture picture) {
        return key(picture).terms().stream()
                .map(term -> term.node() + " "
                        + Duration.between(START, term.began()).toSeconds()
                        + term.ended()
                                .map(end -> "-" + Duration.between(START, end).toSeconds() + " "
                                        + term.precision().orElseThrow())
                                .orElse(""))
                .toList();
    }

    private static List<String> concerns(Picture picture) {
        return picture.concerns().stream()
                .map(each -> each.level() + " " + each.what())
                .toList();
    }

    @Test
    void terms_keep_the_order_of_their_tokens_after_a_wrong_clock() {
        List<Recorded> terms = List.of(open("b", 2, 10), ended("a", 1, 500, 600, "closed"));

        assertThat(new SeenTerms().with(terms))
                .map(term -> term.ended())
                .containsExactly(Optional.empty(), Optional.of(at(600)));
    }

    @Test
    void without_a_ledger_a_term_ends_when_its_holder_last_answered() {
        assertThat(concerns(read(5, running("a", 1, 0)))).isEmpty();

        Picture frozen = read(8, withoutTerm(Key.number(77), KeyDirectory.State.SILENT, "a"));
        assertThat(key(frozen).key()).isEqualTo("relay");
        assertThat(concerns(frozen)).containsExactly("PROBLEM The holder a does not answer.");
        assertThat(frozen.nodes()).extracting(NodeView::state).containsExactly(Presence.SILENT);

        assertThat(terms(read(12, withoutTerm(RELAY, KeyDirectory.State.HELD, "b"))))
                .containsExactly("a 0-5 LAST_SEEN");
        Picture after = read(20, running("b", 2, 18));
        assertThat(terms(after)).containsExactly("b 18", "a 0-5 LAST_SEEN");
        assertThat(after.history().storesTerms()).isFalse();
        assertThat(after.nodes()).extracting(NodeView::state).containsExactly(Presence.GONE, Presence.UP);
    }

    @Test
    void a_holder_that_answers_again_keeps_its_term() {
        read(5, running("a", 1, 0));
        read(8, withoutTerm(RELAY, KeyDirectory.State.SILENT, "a"));

        assertThat(terms(read(11, running("a", 1, 0)))).containsExactly("a 0");
    }

    @Test
    void the_ledger_has_orderly_ends_and_the_readings_narrow_a_loss_down() {
        ledger =
                Optional.of(List.of(open("c", 3, 30), ended("b", 2, 11, 30, ""), ended("a", 1, 0, 10, "stepped down")));
        read(40, running("c", 3, 30));
        ledger = Optional.of(List.of(
                open("a", 4, 52),
                ended("c", 3, 30, 52, ""),
                ended("b", 2, 11, 30, ""),
                ended("a", 1, 0, 10, "stepped down")));

        assertThat(terms(read(55, running("a", 4, 52))))
                .containsExactly("a 52", "c 30-40 LAST_SEEN", "b 11-30 AT_LATEST", "a 0-10 EXACT");
    }

    @Test
    void a_key_whose_only_node_died_before_the_first_reading_needs_a_person_for_a_day() {
        ledger = Optional.of(List.of(open("a", 1, -500_000)));

        assertThat(concerns(read(0))).containsExactly("WARNING No node holds or wants the key any more.");
        assertThat(terms(read(60))).containsExactly("a -500000-0 AT_LATEST");
        assertThat(read(86_401).keys()).isEmpty();
        assertThat(read(86_402).keys()).isEmpty();
    }

    @Test
    void a_command_that_has_completed_needs_nobody() {
        ledger = Optional.of(List.of(ended("a", 1, 0, 5, "completed")));

        Picture picture = read(60);

        assertThat(key(picture).state()).isEqualTo(State.GONE);
        assertThat(concerns(picture)).isEmpty();
    }

    @Test
    void a_failure_counts_until_a_later_run_has_succeeded() {
        job(false, Outcome.RUNNING, Outcome.SKIPPED, Outcome.FAILED, Outcome.SUCCEEDED);
        assertThat(concerns(read(1, running("a", 1, 0)))).containsExactly("PROBLEM The last run failed.");

        job(false, Outcome.SUCCEEDED, Outcome.FAILED);
        Picture picture = read(2, running("a", 1, 0));
        assertThat(concerns(picture)).isEmpty();
        assertThat(key(picture).state()).isEqualTo(State.IDLE);
    }

    @Test
    void a_job_without_a_node_is_a_problem_unless_it_is_paused() {
        job(true);
        assertThat(concerns(read(1)))
                .containsExactly("PROBLEM No copy is running.", "PROBLEM The next run is overdue.");

        standstills.add(new Standstill(Standstill.Kind.KEY, "relay", "ops", START, true));
        assertThat(concerns(read(2))).containsExactly("NOTE Paused on all nodes.");
        assertThat(concerns(read(3, running("a", 1, 0))))
                .containsExactly("WARNING It is paused, but a still holds it.");
    }

    @Test
    void a_holder_of_a_lock_file_is_silent_if_it_misses_the_roll_call() {
        Entry held = Entry.held(RELAY, running("a", 1, 0).holder().orElseThrow());
        assertThat(key(read(1, held)).state()).isEqualTo(State.RUNNING);

        silent.add("a");
        Picture picture = read(2, held);

        assertThat(concerns(picture)).containsExactly("PROBLEM The holder a does not answer.");
        assertThat(picture.nodes()).extracting(NodeView::state).containsExactly(Presence.SILENT);
    }

    @Test
    void a_crash_loop_needs_a_person_whether_or_not_a_reading_finds_a_copy() {
        claims.add(new ClaimsMessage("1", "a", true, List.of(new Claim(RELAY, Share.LEAVES, "it has failed."))));

        assertThat(concerns(read(1))).containsExactly("PROBLEM On a, it has failed.");
        assertThat(concerns(read(2, running("a", 4, 2)))).containsExactly("WARNING On a, it has failed.");
    }

    @Test
    void many_moves_need_nobody_but_many_losses_do() {
        List<Recorded> lost = new ArrayList<>();
        for (int term = 0; term < 5; term++) {
            assertThat(concerns(read(10L * term + 1, running("a", term, 10L * term))))
                    .isEmpty();
            lost.add(0, ended("a", term, 10L * term, 10L * term + 10, ""));
        }
        ledger = Optional.of(lost);

        assertThat(concerns(read(51, running("a", 5, 50))))
                .containsExactly("WARNING Nodes have lost the key more than 3 times in the last 5 minutes.");
        assertThat(concerns(read(400, running("a", 5, 50)))).isEmpty();
    }

    @Test
    void standbys_are_unknown_unless_each_node_has_listed_all_its_keys() {
        Entry held = Entry.held(RELAY, running("a", 1, 0).holder().orElseThrow());
        assertThat(key(read(1, held)).standbys()).isEmpty();

        claims.add(new ClaimsMessage("1", "b", true, List.of(new Claim(RELAY, Share.WAITS, ""))));
        assertThat(key(read(2, held)).standbys()).contains(List.of("b"));

        claims.add(new ClaimsMessage("2", "c", false, List.of()));
        assertThat(key(read(3, held)).standbys()).isEmpty();
    }

    @Test
    void the_trouble_of_an_agent_is_one_concern_and_is_a_problem_only_without_a_copy() {
        declared.put(RELAY, new Declared(State.UNFIT, List.of("Can't run on a.")));

        assertThat(concerns(read(1))).containsExactly("PROBLEM Can't run on a.");
        assertThat(concerns(read(2, running("b", 1, 0)))).containsExactly("WARNING Can't run on a.");
    }

    @Test
    void two_holders_are_a_problem() {
        assertThat(concerns(read(1, running("a", 1, 0), running("b", 2, 1))))
                .containsExactly("PROBLEM Several nodes hold the key: a, b.");
    }

    @Test
    void a_drain_is_shown_on_the_nodes_of_its_machine_or_alone() {
        standstills.add(new Standstill(Standstill.Kind.NODE, "host", "ops", START, true));
        standstills.add(new Standstill(Standstill.Kind.NODE, "stopped", "ops", START, true));

        assertThat(read(1, running("host:42", 1, 0)).nodes())
                .extracting(node -> node.name() + " " + node.state() + " "
                        + node.drain().orElseThrow().name())
                .containsExactly("host:42 UP host", "stopped GONE stopped");
    }

    @Test
    void a_failed_reading_keeps_the_last_picture_and_shows_why_this_node_is_refused() {
        read(5, running("a", 1, 0));
        var problem = new Condition.Problem("LEASE", "The lease differs.", "Use 10s.");
        own = Optional.of(new Memory.Own("b", Condition.refused(problem), List.of(problem)));

        Picture picture = memory.failed("The server is down.", own);

        assertThat(picture.at()).contains(at(5));
        assertThat(picture.error()).contains("The server is down.");
        assertThat(terms(picture)).containsExactly("a 0");
        assertThat(concerns(picture)).containsExactly("PROBLEM The lock service refuses b. The lease differs.");
        assertThat(picture.nodes()).extracting(NodeView::state).containsExactly(Presence.UP, Presence.REFUSED);
    }

    @Test
    void a_shortened_overview_says_so_and_one_key_has_everything() {
        job(false, Collections.nCopies(20, Outcome.SUCCEEDED).toArray(Outcome[]::new));
        Picture whole = read(1, running("a", 1, 0));

        assertThat(whole.limitedTo(21).history().shortened()).isFalse();
        assertThat(whole.limitedTo(6).history().shortened()).isTrue();
        assertThat(key(whole.limitedTo(6)).jobs().get(0).runs()).hasSize(5);
        assertThat(key(whole.only("relay")).jobs().get(0).runs()).hasSize(20);
    }

    @Test
    void a_holder_that_never_starts_needs_a_person() {
        Entry held = withoutTerm(RELAY, KeyDirectory.State.HELD, "a");

        assertThat(concerns(read(1, held))).singleElement().asString().startsWith("NOTE");
        assertThat(concerns(read(302, held))).singleElement().asString().startsWith("WARNING");
        read(303, running("a", 1, 303));
        assertThat(concerns(read(304, held))).singleElement().asString().startsWith("NOTE");
    }

    @Test
    void a_singleton_whose_last_node_was_stopped_needs_a_person() {
        ledger = Optional.of(List.of(ended("a", 1, 0, 5, "closed")));

        assertThat(concerns(read(60))).singleElement().asString().startsWith("WARNING No node holds");
    }
}
