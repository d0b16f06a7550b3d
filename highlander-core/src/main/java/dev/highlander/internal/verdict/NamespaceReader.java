package dev.highlander.internal.verdict;

import dev.highlander.internal.access.LeasedDirectory;
import dev.highlander.internal.clash.KeyCollisionWatch;
import dev.highlander.internal.job.RunRequestMessage;
import dev.highlander.internal.job.record.KeyRecords;
import dev.highlander.internal.job.request.Departures;
import dev.highlander.internal.job.request.History;
import dev.highlander.internal.request.ClaimsMessage;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.LivingNodes;
import dev.highlander.internal.request.Requester;
import dev.highlander.internal.request.Sentences;
import dev.highlander.internal.request.WorkReport;
import dev.highlander.internal.status.Reservations;
import dev.highlander.internal.status.StatusReader;
import dev.highlander.internal.verdict.Reading.Gap;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spi.Access;
import dev.highlander.spi.TermHistory;
import dev.highlander.spi.TermHistory.Recorded;
import dev.highlander.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects a {@link Reading}, with one roll call for all its parts. A part that can't be read becomes a gap. */
public final class NamespaceReader {
    private static final int MAX_TERMS = 3000;
    private static final int MAX_CALLS = 3;

    private final Access access;
    private final StatusReader status;
    private final History.Reader jobs;
    private final List<Gap> gaps = new ArrayList<>();
    private Optional<List<Recorded>> terms = Optional.empty();
    private DirectorySnapshot snapshot;
    private LivingNodes nodes;

    private List<Listing> listings = List.of();
    private Departures departures = Departures.NONE;
    private List<String> heard = List.of();
    private List<String> yetToObey = List.of();
    private Map<String, String> keyRecords = Map.of();

    private interface Step {
        void run() throws InterruptedException;
    }

    /**
     * Reads a namespace. Blocks, for some seconds if a node does not answer.
     *
     * @param quickly whether the caller prefers a {@linkplain KeyDirectory#glance glance}
     * @param ownJobs the jobs of the node {@code own}, which knows them even if the lock service carries no messages
     * @throws LocksUnavailableException if not even the keys can be listed
     */
    public static Reading read(Access access, boolean quickly, Optional<Locks> own, List<JobStatus> ownJobs)
            throws InterruptedException {
        Instant at = now(access);
        Reading first = new NamespaceReader(access, quickly).reading(at, own, ownJobs);
        // A node that takes over between the list and the roll call is seen neither as holder nor as standby.
        boolean seemsIll =
                first.gaps().isEmpty() && Verdict.of(first, Verdict.NONE).overall() != Verdict.Overall.WELL;
        return seemsIll && first.missesHolderOf(access.keys().glance())
                ? new NamespaceReader(access, quickly).reading(at, own, ownJobs)
                : first;
    }

    private static Instant now(Access access) {
        return access.node().map(Locks::time).orElse(Time.system()).instant();
    }

    private NamespaceReader(Access access, boolean quickly) throws InterruptedException {
        this.access = access;
        status = new StatusReader(access, quickly);
        if (access.keys() instanceof LeasedDirectory directory) {
            add(Gap.Part.KEYS, directory.gaps());
        }
        jobs = new History.Reader(access);
        snapshot = snapshot(status.status().keys(), DirectorySnapshot.NONE.roster());
        nodes = new LivingNodes(snapshot.living(), List.of(), Map.of());
    }

    private DirectorySnapshot snapshot(List<Entry> keys, KeyDirectory.Roster roster) {
        return new DirectorySnapshot(access.keys(), keys, roster, Optional.empty());
    }

    private Reading reading(Instant at, Optional<Locks> own, List<JobStatus> ownJobs) throws InterruptedException {
        if (access.keys() instanceof TermHistory history) {
            attempt(Gap.Part.TERMS, "The history of holders can't be read.", () -> terms = history.terms(MAX_TERMS));
        }
        try {
            jobs.readStore();
        } catch (LocksUnavailableException | UnsupportedOperationException _) {
            // The history has this as a gap, unless the nodes answer that they have no job.
        }
        attempt(Gap.Part.NODES, "The nodes can't be asked.", this::askNodes);
        attempt(Gap.Part.TERMS, "The last holders can't be read.", this::readKeyRecords);
        Reservations reservations = new Reservations(keyRecords, now(access), heard);
        List<Entry> keys = reservations.applyToKeys(snapshot.keys(), access.keys()::isListedAs);
        History history = jobs.history(ownJobs);
        for (String holder : yetToObey) {
            if (Reading.runsOn(holder, history.jobs()).isEmpty()) { // otherwise the verdict names the awaited runs
                gaps.add(new Gap(Gap.Part.OBEDIENCE, StatusReader.hasNotObeyed(holder)));
            }
        }
        add(Gap.Part.JOBS, history.gaps());
        add(Gap.Part.REQUESTS, status.status().gaps());
        Set<Key> held = keys.stream()
                .filter(entry -> entry.holder().isPresent())
                .map(entry -> entry.key().normal())
                .collect(Collectors.toSet());
        return new Reading(
                at,
                keys,
                access.keys()::isListedAs,
                status.status().standstills(),
                history.jobs(),
                jobs.lists(),
                jobs.pendingRetries(at),
                RunRequestMessage.Waiting.idsIn(heard),
                jobs.endedByPause(),
                jobs.unoffered(),
                keyRecords,
                status.hasNotes(),
                history.stored(),
                terms.map(reservations::applyToTerms),
                departures,
                reservations,
                nodes,
                ClaimsMessage.in(heard),
                WorkReport.in(heard),
                JobFiles.of(listings, held),
                lease(keys),
                own.map(Reading.Own::of),
                gaps);
    }

    /** The lease only adds a time to a note, so a failed read is no gap. */
    private Optional<Duration> lease(List<Entry> keys) throws InterruptedException {
        boolean isCalm = nodes.silent().isEmpty()
                && keys.stream()
                        .allMatch(entry -> entry.state() != KeyDirectory.State.SILENT && KeyFacts.hasToken(entry));
        try {
            return !isCalm && access.keys() instanceof LeasedDirectory directory
                    ? directory.leases().stream().max(Comparator.naturalOrder())
                    : Optional.empty();
        } catch (LocksUnavailableException _) {
            return Optional.empty();
        }
    }

    private void readKeyRecords() throws InterruptedException {
        Optional<KeyRecords> records = access.withJobRecords(KeyRecords::read);
        keyRecords = records.map(KeyRecords::texts).orElse(Map.of());
        departures = Departures.read(access, snapshot, records, nodes.living());
    }

    private void askNodes() throws InterruptedException {
        snapshot = snapshot(snapshot.keys(), access.keys().roster());
        nodes = new LivingNodes(snapshot.living(), List.of(), Map.of());
        if (snapshot.roster().connected().isPresent() && nodes.living().isEmpty()) {
            if (access.keys() instanceof LeasedDirectory directory) {
                add(Gap.Part.HEARTBEATS, directory.writeRefusal().stream().toList());
            }
            if (access.storesAllRequests()) {
                return; // a question is a write, which must leave no trace in a mistyped database
            }
        }
        nodes = Requester.with(access, "", requester -> poll(requester, MAX_CALLS));
        if (!nodes.silent()
                .isEmpty()) { // a node that has ended since the listing, as after a run from cron, is not silent
            List<String> still =
                    snapshot(access.keys().glance(), access.keys().roster()).living();
            List<String> silent =
                    nodes.silent().stream().filter(still::contains).toList();
            nodes = new LivingNodes(nodes.living(), silent, nodes.hindered());
        }
    }

    private LivingNodes poll(Requester requester, int tries) throws InterruptedException {
        String call = UUID.randomUUID().toString();
        List<String> questions = new ArrayList<>(jobs.questions(snapshot));
        questions.addAll(List.of(
                Listing.question(call), ClaimsMessage.QUESTION, StatusReader.QUESTION, KeyCollisionWatch.WHO_IS_IDLE));
        Requester.Poll poll = requester.aboutAll(snapshot).poll(questions, snapshot, Optional.empty());
        Listing.Answers answers = Listing.answersTo(call, poll.texts());
        if (!answers.isWhole() && tries > 1) {
            return poll(requester, tries - 1);
        } else if (!answers.isWhole()) {
            add(
                    Gap.Part.NODES,
                    List.of("An agent's list of jobs arrived incomplete, so its jobs are not shown. Try again."));
        }
        listings = answers.listings();
        heard = poll.texts();
        add(Gap.Part.REQUESTS, Sentences.troubles(poll.answers().nodes()));
        yetToObey = status.hear(poll.answers(), snapshot);
        LivingNodes all = withIdle(poll);
        jobs.hear(new Requester.Poll(poll.texts(), all, poll.answers()), requester, snapshot);
        return all;
    }

    /** A node without a singleton misses the roll call, but gives another sign of life. */
    private LivingNodes withIdle(Requester.Poll poll) {
        List<String> agents = listings.stream().map(Listing::node).toList();
        List<String> silent = new ArrayList<>(poll.nodes().silent());
        silent.removeIf(node -> agents.contains(node) || poll.texts().contains(KeyCollisionWatch.idle(node)));
        Stream<String> living = Stream.concat(poll.nodes().living().stream(), agents.stream());
        return new LivingNodes(living.distinct().toList(), silent, poll.nodes().hindered());
    }

    private void attempt(Gap.Part part, String failure, Step step) throws InterruptedException {
        try {
            step.run();
        } catch (LocksUnavailableException | UnsupportedOperationException e) {
            gaps.add(new Gap(part, failure + " " + e.getMessage()));
        }
    }

    private void add(Gap.Part part, List<String> causes) {
        causes.forEach(why -> gaps.add(new Gap(part, why)));
    }
}
