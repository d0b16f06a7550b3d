package dev.highlander.page.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Standstill;
import dev.highlander.internal.job.request.Departures;
import dev.highlander.internal.job.request.KnownLists;
import dev.highlander.internal.request.ClaimsMessage;
import dev.highlander.internal.request.ClaimsMessage.Claim;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.LivingNodes;
import dev.highlander.internal.request.MoveMessage.Share;
import dev.highlander.internal.request.WorkReport;
import dev.highlander.internal.status.Reservations;
import dev.highlander.internal.verdict.JobFiles;
import dev.highlander.internal.verdict.NodeVerdict;
import dev.highlander.internal.verdict.NodeVerdict.Presence;
import dev.highlander.internal.verdict.Reading;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.page.internal.Picture.Interruption;
import dev.highlander.page.internal.Picture.KeyView;
import dev.highlander.page.internal.Picture.Permit;
import dev.highlander.page.internal.Picture.Precision;
import dev.highlander.page.internal.Picture.Site;
import dev.highlander.spi.TermHistory.Recorded;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReadingHistoryTest {
    private static final Instant START = Instant.parse("2027-03-27T03:00:00Z");
    private static final Key RELAY = Key.of("relay");
    private static final String A_DOES_NOT_WORK = WorkReport.write("1", "a", List.of());

    private final ReadingHistory memory =
            new ReadingHistory(new Site("default", "a test", Permit.OFF, "", Permit.OFF, ""), START);
    private final List<JobStatus> jobs = new ArrayList<>();
    private final List<Standstill> standstills = new ArrayList<>();
    private Optional<List<Recorded>> ledger = Optional.empty();
    private List<Claim> claimsOfA = List.of();
    private Function<Holder, String> answer = holder -> atWork(holder, Duration.ZERO);
    private Departures departures = Departures.NONE;
    private JobFiles files = JobFiles.NONE;
    private Optional<Reading.Own> own = Optional.empty();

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

    private static String atWork(Holder holder, Duration age) {
        return WorkReport.write(
                "1",
                holder.node(),
                List.of(new WorkReport.Sign(RELAY, holder.token().orElse(0), age)));
    }

    /** Reads while the holder gives another answer about its work. */
    private Picture readWith(String text, long second, Entry entry) {
        Function<Holder, String> usual = answer;
        answer = holder -> text;
        Picture picture = read(second, entry);
        answer = usual;
        return picture;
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

    private void job(Outcome... outcomes) {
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
                false,
                true,
                Optional.empty(),
                runs,
                Map.of()));
    }

    private Picture read(long second, Entry... entries) {
        List<String> living =
                Stream.of(entries).flatMap(DirectorySnapshot::claimants).toList();
        BiPredicate<Key, Key> isListedAs = (key, listed) -> key.equals(RELAY) && listed.equals(Key.number(77));
        return memory.add(
                new Reading(
                        at(second),
                        List.of(entries),
                        isListedAs,
                        standstills,
                        jobs,
                        KnownLists.NONE,
                        Set.of(),
                        Set.of(),
                        Set.of(),
                        Set.of(),
                        Map.of(),
                        true,
                        true,
                        ledger,
                        departures,
                        Reservations.NONE,
                        new LivingNodes(living, List.of(), Map.of()),
                        claimsOfA.isEmpty()
                                ? List.of()
                                : List.of(new ClaimsMessage("1", "a", true, claimsOfA, List.of())),
                        WorkReport.in(Stream.of(entries)
                                .flatMap(entry -> entry.holder().stream())
                                .map(answer)
                                .toList()),
                        files,
                        Optional.empty(),
                        own,
                        List.of()),
                at(second + 1));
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
    void the_terms_of_a_key_outlast_a_reading_of_an_emptied_lock_service() {
        read(5, running("a", 1, 0));
        departures = new Departures(Departures.Scope.ALL_KEYS, Map.of(), Map.of(), List.of());
        assertThat(read(6).keys()).isEmpty();

        assertThat(terms(read(20, running("b", 2, 19)))).containsExactly("b 19", "a 0-5 LAST_SEEN");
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
        assertThat(frozen.nodes()).extracting(NodeVerdict::state).containsExactly(Presence.SILENT);

        assertThat(terms(read(12, withoutTerm(RELAY, KeyDirectory.State.HELD, "b"))))
                .containsExactly("a 0-5 LAST_SEEN");
        Picture after = read(20, running("b", 2, 18));
        assertThat(terms(after)).containsExactly("b 18", "a 0-5 LAST_SEEN");
        assertThat(after.history().storesTerms()).isFalse();
        assertThat(after.nodes()).extracting(NodeVerdict::state).containsExactly(Presence.GONE, Presence.UP);
    }

    /** The seconds between the last two terms, as the page's script computes them. */
    private static Optional<Long> maxDowntime(Picture picture) {
        List<Picture.TermView> terms = key(picture).terms();
        return terms.get(1)
                .work()
                .lastSeen()
                .flatMap(from -> terms.get(0)
                        .work()
                        .firstSeen()
                        .map(to -> Duration.between(from, to).toSeconds()));
    }

    @Test
    void the_wait_for_a_reservation_is_downtime_although_the_lock_service_counts_it_as_a_term() {
        read(5, running("a", 1, 0));
        read(67, withoutTerm(RELAY, KeyDirectory.State.HELD, "b"));

        Picture withoutLedger = read(68, running("b", 2, 18));
        ledger = Optional.of(List.of(open("b", 2, 18), ended("a", 1, 0, 18, "")));

        for (Picture picture : List.of(withoutLedger, read(70, running("b", 2, 18)))) {
            assertThat(terms(picture)).containsExactly("b 67", "a 0-5 LAST_SEEN");
            assertThat(maxDowntime(picture)).contains(64L);
        }
    }

    @Test
    void a_start_a_stop_and_stopped_or_stuck_work_are_downtime() {
        read(5, running("a", 1, 0));
        for (Claim claim : List.of(
                new Claim(RELAY, Share.HAS, "", "", false, true),
                new Claim(RELAY, Share.HAS, "it does not stop.", true))) {
            claimsOfA = List.of(claim);
            read(170, running("a", 1, 0));
        }
        claimsOfA = List.of();
        readWith(A_DOES_NOT_WORK, 171, running("a", 1, 0));
        ledger = Optional.of(List.of(open("b", 2, 178), ended("a", 1, 0, 178, "stepped down")));

        assertThat(maxDowntime(read(178, running("b", 2, 178)))).contains(174L);
    }

    @Test
    void the_downtime_is_unknown_if_the_holder_says_nothing_of_its_work() {
        for (String text : List.of("", "claims-work 1 a part", "claims-work 1 b whole")) {
            assertThat(key(readWith(text, 5, running("a", 1, 0))).terms().get(0).work())
                    .isEqualTo(Picture.Work.UNSEEN);
        }

        assertThat(maxDowntime(read(7, running("b", 2, 6)))).isEmpty();
    }

    @Test
    void the_work_of_a_later_term_on_the_same_node_says_nothing_about_the_listed_one() {
        Entry later = running("a", 2, 30);
        read(5, running("a", 1, 0));
        readWith(atWork(later.holder().orElseThrow(), Duration.ZERO), 30, running("a", 1, 0));

        assertThat(maxDowntime(read(31, later))).contains(27L);
    }

    @Test
    void the_downtime_counts_from_the_last_sign_of_work() {
        Entry hanging = running("a", 1, 0);
        readWith(atWork(hanging.holder().orElseThrow(), Duration.ofSeconds(60)), 65, hanging);

        assertThat(maxDowntime(read(67, running("b", 2, 66)))).contains(63L);
    }

    @Test
    void a_term_that_goes_on_keeps_each_time_in_which_its_work_was_not_seen() {
        Entry term = running("a", 1, 0);
        read(1, term);
        read(5, term);
        readWith(A_DOES_NOT_WORK, 7, term);
        read(20, term);
        read(30, term);
        read(40, withoutTerm(RELAY, KeyDirectory.State.HELD, "b"));
        read(130, term);
        read(140, term);
        memory.failed("The server is down.", own);

        Picture picture = read(200, term);

        assertThat(key(picture).interruptions())
                .containsExactly(
                        new Interruption("a", at(140), Precision.LAST_SEEN, at(201)),
                        new Interruption("a", at(30), Precision.LAST_SEEN, at(131)),
                        new Interruption("a", at(5), Precision.LAST_SEEN, at(21)));
        assertThat(key(picture.limitedTo(3)).interruptions()).hasSize(2);
    }

    @Test
    void the_downtime_of_a_listener_that_has_lost_its_broker_is_unknown() {
        Entry term = running("a", 1, 0);
        for (int second : List.of(50, 60)) {
            read(second, term);
            claimsOfA = List.of(new Claim(RELAY, Share.HAS, "", "NOT_RECEIVING", false, false));
            readWith(A_DOES_NOT_WORK, second + 2, term);
            claimsOfA = List.of();
        }

        Picture picture = read(70, running("b", 2, 69));

        assertThat(key(picture).interruptions())
                .containsExactly(new Interruption("a", at(52), Precision.AT_LATEST, at(61)));
        assertThat(maxDowntime(picture)).isEmpty();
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
    void many_moves_need_nobody_but_many_losses_do() {
        List<Recorded> lost = new ArrayList<>();
        for (int term = 0; term < 5; term++) {
            assertThat(concerns(read(10L * term + 1, running("a", term, 10L * term))))
                    .isEmpty();
            lost.add(0, ended("a", term, 10L * term, 10L * term + 10, ""));
        }
        ledger = Optional.of(lost);

        assertThat(concerns(read(51, running("a", 5, 50)))).containsExactly("WARNING Nodes keep losing the key.");
        assertThat(concerns(read(400, running("a", 5, 50)))).isEmpty();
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
        own = Optional.of(new Reading.Own("b", Condition.refused(problem), List.of(problem)));

        Picture picture = memory.failed("The server is down.", own);

        assertThat(picture.at()).contains(at(5));
        assertThat(picture.error()).contains("The server is down.");
        assertThat(terms(picture)).containsExactly("a 0");
        assertThat(concerns(picture)).contains("PROBLEM The lock service refuses b. The lease differs.");
        assertThat(picture.nodes()).extracting(NodeVerdict::state).containsExactly(Presence.UP, Presence.REFUSED);
    }

    @Test
    void moves_do_not_push_a_crash_out_of_a_shortened_overview() {
        ledger = Optional.of(List.of(
                open("a", 4, 30),
                ended("b", 3, 20, 30, "stepped down"),
                ended("a", 2, 10, 20, ""),
                ended("b", 1, 0, 10, "closed")));

        assertThat(terms(read(40, running("a", 4, 30)).limitedTo(1))).last().isEqualTo("a 10-20 AT_LATEST");
    }

    @Test
    void a_shortened_overview_says_so_and_one_key_has_everything() {
        job(Collections.nCopies(20, Outcome.SUCCEEDED).toArray(Outcome[]::new));
        Picture whole = read(1, running("a", 1, 0));

        assertThat(whole.limitedTo(21).history().shortened()).isFalse();
        assertThat(whole.limitedTo(6).history().shortened()).isTrue();
        assertThat(key(whole.limitedTo(6)).jobs().get(0).runs()).hasSize(5);
        assertThat(key(whole.only("relay", Optional.empty(), memory.verdict()))
                        .jobs()
                        .get(0)
                        .runs())
                .hasSize(20);
    }

    @Test
    void without_a_ledger_a_term_keeps_what_the_page_saw_at_its_end() {
        read(1, running("a", 1, 0));
        standstills.add(new Standstill(Standstill.Kind.NODE, "a", "ops", START, false));
        read(3, running("b", 2, 2));
        standstills.set(0, new Standstill(Standstill.Kind.KEY, "relay", "ops", START, false));
        read(4);
        standstills.clear();
        read(6, running("b", 3, 5));
        read(8, running("b", 4, 7));
        memory.failed("No answer.", own);
        read(30, running("a", 5, 29));
        read(32, running("b", 6, 31));

        assertThat(key(read(4000, running("a", 7, 50))).terms())
                .map(term -> term.seen().map(Enum::name).orElse("-"))
                .containsExactly("-", "-", "NODE_GONE", "OUTAGE", "NODE_UP", "PAUSE", "DRAIN");
    }

    @Test
    void a_shared_key_and_its_jobs_name_that_key() {
        var version = new JobFiles.Version("1", Optional.of("daily"), List.of("a"));
        files = new JobFiles(
                List.of(),
                List.of(new JobFiles.Job("dump", List.of(version), List.of(), List.of(), Optional.of("relay"))));

        assertThat(read(1, running("a", 1, 0)).keys())
                .map(KeyView::sameMachine)
                .containsExactly(Optional.of("relay"), Optional.of("relay"));
    }

    @Test
    void a_shared_key_that_no_agent_has_any_more_goes_without_a_note() {
        var version = new JobFiles.Version("1", Optional.of("daily"), List.of("a"));
        files = new JobFiles(
                List.of(),
                List.of(new JobFiles.Job("dump", List.of(version), List.of(), List.of(), Optional.of("relay"))));
        read(1, running("a", 1, 0));
        files = JobFiles.NONE;
        ledger = Optional.of(List.of(ended("a", 1, 0, 2, "closed")));

        for (Picture picture : List.of(read(3), read(4))) {
            assertThat(picture.keys()).map(KeyView::key).doesNotContain("relay");
            assertThat(picture.concerns()).noneMatch(concern -> concern.keys().contains("relay"));
        }
    }

    @Test
    void a_term_lasts_until_the_last_glance_that_has_confirmed_it() {
        read(0, running("a", 1, 0));
        memory.unchanged(at(14));

        assertThat(read(16, running("b", 2, 15)).keys().get(0).terms().get(1).ended())
                .contains(at(14));
    }
}
