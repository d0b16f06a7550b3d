package dev.highlander.internal.verdict;

import dev.highlander.Standstill;
import dev.highlander.internal.job.record.JobRecord;
import dev.highlander.internal.job.request.Departures;
import dev.highlander.internal.job.request.KnownLists;
import dev.highlander.internal.request.ClaimsMessage;
import dev.highlander.internal.request.LivingNodes;
import dev.highlander.internal.request.MoveMessage.Share;
import dev.highlander.internal.request.NodeNames;
import dev.highlander.internal.request.WorkReport;
import dev.highlander.internal.status.Reservations;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.KeyDirectory.State;
import dev.highlander.lock.Locks;
import dev.highlander.spi.TermHistory.Recorded;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that could be read about a namespace at one time.
 *
 * @param at when the reading began
 * @param keys the list of the lock service, as the {@code reservations} have corrected it
 * @param isListedAs see {@code KeyDirectory.isListedAs}
 * @param jobs includes the jobs that have left their job file
 * @param pendingRetries the ids of the records of the jobs that wait for a retry
 * @param waitingManualRuns the ids of the records of the jobs whose holders report a manual run that has yet to begin
 * @param endedByPause the ids of the records that a term has last written when it stopped for a pause
 * @param unoffered the ids of the records of the scheduled jobs that no answering node has
 * @param keyRecords the records about keys, among which are the acknowledgements
 * @param terms the recorded terms, the latest first; empty if the lock service has none
 * @param lease the longest lease of any node. It is read only while a key may be changing hands
 * @param own the reading node. Other nodes can't see that the lock service refuses it
 */
public record Reading(
        Instant at,
        List<Entry> keys,
        BiPredicate<Key, Key> isListedAs,
        List<Standstill> standstills,
        List<JobStatus> jobs,
        KnownLists lists,
        Set<String> pendingRetries,
        Set<String> waitingManualRuns,
        Set<String> endedByPause,
        Set<String> unoffered,
        Map<String, String> keyRecords,
        boolean storesPauses,
        boolean storesRuns,
        Optional<List<Recorded>> terms,
        Departures departures,
        Reservations reservations,
        LivingNodes nodes,
        List<ClaimsMessage> claims,
        List<WorkReport> work,
        JobFiles files,
        Optional<Duration> lease,
        Optional<Own> own,
        List<Gap> gaps) {

    /** A part that could not be read, with the cause and its remedy. */
    public record Gap(Part part, String why) {
        public enum Part {
            KEYS,
            REQUESTS,
            JOBS,
            TERMS,
            NODES,
            /** The lock service refuses all writes, so living nodes look dead. */
            HEARTBEATS,
            /** Whether a holder is about to obey a request. This is open for a moment after each drain. */
            OBEDIENCE
        }
    }

    public record Own(String node, Condition condition, List<Condition.Problem> problems) {
        public static Own of(Locks locks) {
            return new Own(locks.node().name(), locks.condition(), locks.problems());
        }
    }

    /** Whether a later list has a living holder that this reading lacks. */
    boolean missesHolderOf(List<Entry> later) {
        Set<Optional<Holder>> known = keys.stream().map(Entry::holder).collect(Collectors.toSet());
        return later.stream()
                .filter(entry -> entry.state() != State.SILENT && entry.holder().isPresent())
                .anyMatch(entry -> !known.contains(entry.holder()));
    }

    /** Names those of {@code jobs} that have an open run on {@code node}. */
    static List<String> runsOn(String node, List<JobStatus> jobs) {
        return jobs.stream()
                .filter(job ->
                        job.running().filter(run -> run.node().equals(node)).isPresent())
                .map(job -> JobRecord.label(job.key(), job.name()))
                .toList();
    }

    /** Whether every node has answered, and none has this job. */
    boolean isOnNoNode(JobStatus job) {
        return unoffered.contains(JobRecord.idOf(job.key(), job.name()))
                && nodes.silent().isEmpty()
                && !lacks(Gap.Part.NODES);
    }

    /** Whether a node still holds a key that it is about to hand over, as while a drain waits for a run. */
    public boolean hasLeavingHolder() {
        return claims.stream()
                .anyMatch(list -> list.claims().stream()
                        .anyMatch(claim -> claim.share() == Share.LEAVES && holds(list.node(), claim.key())));
    }

    private boolean holds(String node, Key key) {
        return keys.stream()
                .anyMatch(entry -> entry.holder().map(Holder::node).equals(Optional.of(node))
                        && isListedAs.test(key, entry.key()));
    }

    public boolean lacks(Gap.Part part) {
        return gaps.stream().anyMatch(gap -> gap.part == part);
    }

    /** The key that a {@code same-machine} names has no job, and agents do not store it. */
    boolean mayHavePausedSharedKey() {
        return standstills.stream()
                .filter(each -> each.kind() == Standstill.Kind.KEY)
                .map(pause -> Key.parse(pause.name()).normal())
                .anyMatch(key -> !departures.recordedKeys().contains(key)
                        && jobs.stream().noneMatch(job -> job.key().normal().equals(key)));
    }

    /** A drain may name the machine of a node. */
    public Optional<Standstill> drainOf(String node) {
        return drains().filter(drain -> NodeNames.isCalled(node, drain.name())).findFirst();
    }

    Stream<Standstill> drains() {
        return standstills.stream().filter(each -> each.kind() == Standstill.Kind.NODE);
    }
}
