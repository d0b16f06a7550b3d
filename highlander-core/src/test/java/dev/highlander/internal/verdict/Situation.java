package dev.highlander.internal.verdict;

import dev.highlander.Standstill;
import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.access.LastTerm.End;
import dev.highlander.internal.job.record.Acknowledgement;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.record.ListMark;
import dev.highlander.internal.job.request.Departures;
import dev.highlander.internal.job.request.KnownLists;
import dev.highlander.internal.request.ClaimsMessage;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.LivingNodes;
import dev.highlander.internal.request.MoveMessage.Share;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.reservation.ReservationReport;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.reservation.UnreservedWarning;
import dev.highlander.internal.status.Reservations;
import dev.highlander.internal.verdict.Listing.Kind;
import dev.highlander.internal.verdict.Reading.Gap;
import dev.highlander.job.JobStatus;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.spi.TermHistory.Recorded;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** Builds the reading of a namespace with the key "relay". */
final class Situation {
    static final Instant NOW = Instant.parse("2027-03-27T03:00:00Z");
    static final Key RELAY = Key.of("relay");
    static final Key NUMBER_OF_RELAY = Key.number(77);

    private final List<Entry> entries = new ArrayList<>();
    private final List<Standstill> standstills = new ArrayList<>();
    private final List<JobStatus> jobs = new ArrayList<>();
    private final Set<String> listed = new HashSet<>();
    private final Map<Key, ListMark> marks = new HashMap<>();
    private final List<Recorded> terms = new ArrayList<>();
    private final List<ClaimsMessage> claims = new ArrayList<>();
    private final List<Listing> listings = new ArrayList<>();
    private final List<String> silent = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    private final Map<Key, LastTerm> vacant = new HashMap<>();
    private final Map<Key, List<String>> deadAgents = new HashMap<>();
    private final List<Key> recordedKeys = new ArrayList<>();
    private final Map<String, String> keyRecords = new HashMap<>();
    private final List<String> answers = new ArrayList<>();
    private Set<String> pendingRetries = Set.of();
    private Set<String> endedByPause = Set.of();
    private Set<String> unoffered = Set.of();
    private boolean storesPauses = true;
    private Departures.Scope stored = Departures.Scope.ALL_KEYS;
    private Optional<String> recordProblem = Optional.empty();
    private Duration lasted = Duration.ZERO;
    private Optional<String> outage = Optional.empty();

    static Situation nothing() {
        return new Situation();
    }

    /** The node "a" runs the key, as tables and lock files show that. */
    static Situation running() {
        return nothing().listed("a", KeyDirectory.State.HELD, OptionalLong.of(1));
    }

    static Situation settling() {
        return nothing().listed("a", KeyDirectory.State.HELD, OptionalLong.empty());
    }

    static Situation expiring() {
        return nothing().listed("a", KeyDirectory.State.SILENT, OptionalLong.of(1));
    }

    static Situation ended(End end, int hoursAgo) {
        Situation it = nothing();
        it.vacant.put(
                RELAY,
                new LastTerm(
                        RELAY,
                        1,
                        end,
                        Optional.of("a"),
                        Optional.of(NOW.minus(Duration.ofHours(hoursAgo))),
                        Optional.empty()));
        return it;
    }

    private <T> Situation with(List<T> all, T more) {
        all.add(more);
        return this;
    }

    Situation listed(String node, KeyDirectory.State state, OptionalLong token) {
        return listed(RELAY, node, state, token);
    }

    Situation listed(Key key, String node, KeyDirectory.State state, OptionalLong token) {
        return with(
                entries,
                new Entry(
                        key,
                        state,
                        Optional.of(new Holder(node, Optional.empty(), token, Optional.empty())),
                        Optional.empty()));
    }

    Situation reason(String why) {
        return with(terms, new Recorded(RELAY, 1, "a", NOW, Optional.of(NOW), false, Optional.of(why)));
    }

    Situation openTerm(String node) {
        return with(terms, new Recorded(RELAY, 1, node, NOW, Optional.empty(), false, Optional.empty()));
    }

    Situation says(String node, boolean isWhole, ClaimsMessage.Claim... all) {
        return with(claims, new ClaimsMessage(node, node, isWhole, List.of(all), List.of()));
    }

    Situation reports(String node, String code) {
        String text = ClaimsMessage.write(node, node, Stream.empty(), List.of(new Problem(code, "what", "how")));
        return with(claims, ClaimsMessage.in(List.of(text)).get(0));
    }

    /** The term 1 on "a" has reserved the key, and has written that so long ago. */
    Situation reserved(Key key, boolean hasLock, int secondsAgo) {
        return record(
                key,
                new Reservation(
                                key,
                                1,
                                "a",
                                Reservation.USUAL,
                                "",
                                hasLock,
                                NOW.minusSeconds(secondsAgo).toEpochMilli(),
                                1,
                                "w")
                        .text());
    }

    Situation record(Key key, String text) {
        keyRecords.put(Reservation.idOf(key), text);
        return this;
    }

    Situation answers(String node, Key key, ReservationStatus.Kind kind, String detail, int waitSeconds) {
        answers.addAll(ReservationReport.write(
                node,
                Stream.of(new ReservationReport(key, node, kind, detail, Duration.ofSeconds(waitSeconds), 1, NOW))));
        return older(node);
    }

    Situation exposed(UnreservedWarning warning) {
        return with(answers, warning.message());
    }

    /** Answers without a word on reservations. */
    Situation older(String node) {
        return says(node, true).with(answers, ClaimsMessage.write(node, node, Stream.empty(), List.of()));
    }

    Situation standby(String node) {
        return says(node, true, new ClaimsMessage.Claim(RELAY, Share.WAITS, "", false));
    }

    Situation trouble(String node, Share share, boolean isGrave) {
        return says(node, true, new ClaimsMessage.Claim(RELAY, share, "it has failed.", isGrave));
    }

    Situation drained(String node) {
        return says(node, true, new ClaimsMessage.Claim(RELAY, Share.LEAVES, "", false))
                .with(standstills, new Standstill(Standstill.Kind.NODE, node, "ops", NOW, true));
    }

    Situation paused(String key) {
        return with(standstills, new Standstill(Standstill.Kind.KEY, key, "ops", NOW, true));
    }

    /** The agent's job has the {@code same-machine} "shared". */
    Situation agent(String node, String hash, Kind kind) {
        return with(
                listings,
                new Listing(
                        node,
                        false,
                        List.of(new Listing.Job(
                                RELAY, hash, Optional.empty(), kind, "why", Optional.of(Key.of("shared"))))));
    }

    Situation sharedKeyOn(String node) {
        return listed(Key.of("shared"), node, KeyDirectory.State.HELD, OptionalLong.of(1));
    }

    Situation otherAgent(boolean refused) {
        return with(listings, new Listing("z", refused, List.of()));
    }

    Situation unsentNotice() {
        return with(listings, new Listing("z", false, List.of(), true));
    }

    Situation deadAgent() {
        deadAgents.put(RELAY, List.of("b"));
        return this;
    }

    Situation recorded(Key key) {
        return with(recordedKeys, key);
    }

    Situation silent(String node) {
        return with(silent, node);
    }

    Situation gap(Gap.Part part) {
        return with(gaps, new Gap(part, "the cause"));
    }

    Situation job(Outcome... runs) {
        return job("daily", false, 0, runs);
    }

    Situation recordProblem(String why) {
        recordProblem = Optional.of(why);
        return this;
    }

    Situation overdueJob() {
        return job("daily", true, 5);
    }

    /** A job with these tries of one tick, the latest first. */
    Situation retrying(int hoursAgo, Outcome... tries) {
        return job("daily", false, hoursAgo, true, tries);
    }

    /** Acknowledges an entry of the job's history. The latest is 0. */
    Situation acknowledged(int entry) {
        RunRecord run = jobs.get(0).history().get(entry);
        keyRecords.put(
                Acknowledgement.idOf(JobRecord.idOf(RELAY, "relay")),
                Acknowledgement.of(run, "ops").text());
        return this;
    }

    /** A pause has stopped the job and its last node has left. Its next tick was due six hours ago. */
    static Situation leftInPause(Outcome last) {
        Situation it = ended(End.STOPPED, 30).job("daily", false, 30, last);
        it.endedByPause = Set.of(JobRecord.idOf(RELAY, "relay"));
        return it;
    }

    Situation withoutNotes() {
        storesPauses = false;
        return this;
    }

    Situation starting(String trouble) {
        return says(
                "a",
                true,
                new ClaimsMessage.Claim(
                        RELAY, Share.HAS, trouble, trouble.isEmpty() ? "" : "NEVER_READY", !trouble.isEmpty(), true));
    }

    Situation renamed() {
        unoffered = Set.of(JobRecord.idOf(RELAY, "relay"));
        return this;
    }

    Situation retryPending() {
        pendingRetries = Set.of(JobRecord.idOf(RELAY, "relay"));
        return this;
    }

    Situation job(String schedule, boolean overdue, int hoursAgo, Outcome... outcomes) {
        return job(schedule, overdue, hoursAgo, false, outcomes);
    }

    private Situation job(String schedule, boolean overdue, int hoursAgo, boolean isOneTick, Outcome[] outcomes) {
        Instant tick = NOW.minus(Duration.ofHours(hoursAgo));
        Optional<Instant> at = Optional.of(tick);
        List<RunRecord> runs = new ArrayList<>();
        for (Outcome outcome : outcomes) {
            Instant due = isOneTick ? tick : tick.minusSeconds(runs.size());
            int attempt = isOneTick ? outcomes.length - runs.size() : outcome == Outcome.MISSED ? 0 : 1;
            boolean isOpen = outcome == Outcome.RUNNING || (outcome == Outcome.TIMED_OUT && overdue);
            Optional<Instant> ended = at.filter(any -> !isOpen);
            runs.add(new RunRecord(due, due, 1, outcome, attempt, false, "a", 1, at, ended, ""));
        }
        Optional<Instant> next =
                Optional.of(overdue ? tick : tick.plus(Duration.ofDays(1))).filter(any -> schedule.equals("daily"));
        return with(
                jobs,
                new JobStatus(
                        RELAY,
                        "relay",
                        schedule,
                        next,
                        Optional.empty(),
                        at,
                        overdue,
                        true,
                        recordProblem,
                        runs,
                        Map.of()));
    }

    Situation listing(String prefix, int count, Outcome last) {
        for (int i = 0; i < count; i++) {
            JobStatus like = job(last).jobs.removeLast();
            jobs.add(new JobStatus(
                    RELAY,
                    prefix + i,
                    like.schedule(),
                    like.next(),
                    like.lastSuccess(),
                    like.unsuccessfulSince(),
                    false,
                    true,
                    like.problem(),
                    like.history(),
                    Map.of()));
            listed.add(JobRecord.idOf(RELAY, prefix + i));
        }
        return marked(ListMark.NONE);
    }

    Situation marked(ListMark mark) {
        marks.put(RELAY, mark);
        return this;
    }

    Situation lasting(int seconds) {
        lasted = Duration.ofSeconds(seconds);
        return this;
    }

    Situation onFiles() {
        stored = Departures.Scope.NOTHING;
        return this;
    }

    Situation outage() {
        outage = Optional.of("the cause");
        return this;
    }

    Reading reading(Instant at, Departures.Scope scope) {
        List<String> living = Stream.concat(
                        entries.stream().flatMap(DirectorySnapshot::claimants),
                        claims.stream().map(ClaimsMessage::node))
                .toList();
        Reservations reservations = new Reservations(keyRecords, at, answers);
        return new Reading(
                at,
                reservations.applyToKeys(entries, Key::equals),
                (key, listed) -> key.equals(listed) || (key.equals(RELAY) && listed.equals(NUMBER_OF_RELAY)),
                standstills,
                jobs,
                new KnownLists(listed, marks),
                pendingRetries,
                Set.of(),
                endedByPause,
                unoffered,
                keyRecords,
                storesPauses,
                true,
                Optional.of(terms),
                new Departures(scope, vacant, deadAgents, recordedKeys),
                reservations,
                new LivingNodes(living, silent, Map.of()),
                claims,
                List.of(),
                JobFiles.of(listings, entries.isEmpty() ? Set.of() : Set.of(RELAY)),
                Optional.of(Duration.ofSeconds(10)),
                Optional.empty(),
                gaps);
    }

    Verdict verdict() {
        Verdict first = Verdict.of(reading(NOW, stored), Verdict.NONE);
        Verdict last = lasted.isZero() ? first : Verdict.of(reading(NOW.plus(lasted), stored), first);
        return outage.map(why -> last.failed(why, Optional.empty())).orElse(last);
    }

    Situation says(Trouble trouble) {
        return says(
                "a",
                true,
                new ClaimsMessage.Claim(
                        RELAY,
                        Share.HAS,
                        trouble.text(),
                        trouble.kind().name(),
                        trouble.kind().isGrave(),
                        false));
    }
}
