package dev.highlander.internal.shared;

import dev.highlander.internal.shared.GossipMessage.Copy;
import dev.highlander.internal.shared.GossipMessage.Digest;
import dev.highlander.internal.shared.GossipMessage.Purpose;
import dev.highlander.lock.Messages;
import dev.highlander.time.Time;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Keeps records in the memory of all nodes, and makes the nodes agree. Messages and the time go in, messages come out. There
 * are no threads, no I/O and no clock.
 *
 * <ul>
 *   <li>Of two records with one name, the later stamp wins. So messages may be doubled and reordered.
 *   <li>A node that hears a digest other than its own sends all its records. Each node delays its answer differently, and drops
 *       it if a node with the same records is faster.
 *   <li>A node sends its digest every {@link #ROUND_NANOS}, so messages may be lost. It stays silent while a node with a lower id
 *       sends the same digest, or while no node seems to have a record. Nodes that agree thus cost one text a round in all.
 *   <li>A node that has connected asks until it has the records of a node that was {@linkplain #isInformed() informed}. That node
 *       may have missed a record, so the slower answers are awaited too.
 *   <li>A version far above all known ones is refused. Otherwise one forged text could leave no version for later writes.
 * </ul>
 *
 * <p>This class is not final, so that tests can drop each rule.
 *
 * <p>A new node waits at most a second to learn the pauses. If all nodes that know one request are unreachable during a contrary one,
 * either may win, but all nodes agree on the winner. A node that was away while more than 200 requests ended can bring back an old pause.
 */
public class Gossip {
    public static final long ROUND_NANOS = 5_000_000_000L;
    /** The most spent records that are kept. They must outlive every copy of the records that they replaced. */
    public static final int MAX_SPENT = 200;

    private static final long JOIN_AGAIN_NANOS = 250_000_000L;
    /** A silent node waits this much longer than a round, because the next digest may be slow. */
    private static final long SLACK_NANOS = 1_000_000_000L;

    /** Nodes often ask at the same moment. One answer serves all questions that arrive within this time. */
    private static final long GATHER_NANOS = 10_000_000L;

    private static final int MAX_DELAY_NANOS = 100_000_000;
    private static final long MAX_LEAP = 1L << 32;
    private static final long NEVER = Long.MAX_VALUE;

    private final String id;
    private final Predicate<SharedRecord> isSpent;
    /** Sorted, so that equal records give equal digests. */
    private final Map<String, SharedRecord> records = new TreeMap<>();

    private long credibleVersion = MAX_LEAP;
    private long compareAt = NEVER;
    private long answerAt = NEVER;
    private boolean answersWithRecords;
    private long joinAt = NEVER;
    private long joinedAt = NEVER;
    private boolean informed;
    private boolean wasInformed;

    /**
     * @param id differs from that of every other node
     * @param isSpent whether a record is only kept to overrule older ones
     */
    public Gossip(String id, Predicate<SharedRecord> isSpent) {
        this.id = id;
        this.isSpent = isSpent;
    }

    public Optional<SharedRecord> get(String name) {
        return Optional.ofNullable(records.get(name));
    }

    public Collection<SharedRecord> all() {
        return List.copyOf(records.values());
    }

    /** Keeps {@code record} unless a later one of its name is known. Returns whether it is the latest. */
    public boolean offer(SharedRecord record, long now) {
        SharedRecord known = records.get(record.name());
        if (known != null && !replaces(record, known)) {
            return record.stamp().equals(known.stamp());
        }
        if (!isCredible(record.stamp().version())) {
            return false;
        }
        if (GossipMessage.write(new Copy(record)).length() > Messages.MAX_LENGTH) {
            return false; // it could never be passed on
        }
        records.put(record.name(), record);
        if (records.size() > MAX_SPENT) {
            surplus(records.values(), isSpent).forEach(each -> records.remove(each.name()));
        }
        compareSoon(now);
        return true;
    }

    boolean replaces(SharedRecord record, SharedRecord known) {
        return record.stamp().isAfter(known.stamp());
    }

    /** Each refusal raises the limit by one leap, so a version that other nodes have accepted is accepted here in the end. */
    boolean isCredible(long version) {
        boolean credible = version <= credibleVersion;
        credibleVersion = Math.max(credibleVersion, Math.min(version, credibleVersion) + MAX_LEAP);
        return credible;
    }

    /** Returns the oldest spent records beyond {@link #MAX_SPENT}. All nodes choose the same ones. */
    static List<SharedRecord> surplus(Collection<SharedRecord> records, Predicate<SharedRecord> isSpent) {
        return records.stream()
                .filter(isSpent)
                .sorted(Comparator.comparing(SharedRecord::stamp)
                        .thenComparing(SharedRecord::name)
                        .reversed())
                .skip(MAX_SPENT)
                .toList();
    }

    private void compareSoon(long now) {
        compareAt = Math.min(compareAt, after(now, ROUND_NANOS));
    }

    private void beginRound(long now, long nanos) {
        compareAt = records.isEmpty() ? NEVER : after(now, nanos);
    }

    /** Adds this node's own delay. Without it, all nodes that have heard one text would speak at the same moment. */
    long after(long now, long nanos) {
        return Time.plus(now, nanos + Math.floorMod(id.hashCode(), MAX_DELAY_NANOS));
    }

    /** Asks for the records of other nodes, and repeats that until one has answered or {@code timeout} has passed. */
    public void join(long now, long timeout) {
        informed = false;
        joinAt = now;
        joinedAt = Time.plus(now, timeout);
    }

    /** Whether the latest {@link #join} has ended. */
    public boolean isInformed() {
        return informed;
    }

    /** Call {@link #tick} afterwards. */
    public void hear(Digest digest, long now) {
        if (digest.sender().equals(id)) {
            return;
        }
        Purpose purpose = digest.purpose();
        if (!digest.hash().equals(hash())) {
            if (purpose != Purpose.ANSWERS) {
                answersWithRecords = true;
                answerAt = Math.min(answerAt, after(now, GATHER_NANOS));
                compareSoon(now); // the sender may have more, and sends it when it hears this node's digest
            }
        } else if (purpose == Purpose.COMPARES) {
            if (digest.sender().compareTo(id) < 0) {
                beginRound(now, ROUND_NANOS + SLACK_NANOS);
            }
        } else if (purpose == Purpose.JOINS) {
            answerAt = Math.min(answerAt, after(now, GATHER_NANOS));
            joinAt = joinAt == NEVER ? NEVER : after(now, JOIN_AGAIN_NANOS); // all nodes hear the answer
        } else {
            answerAt = NEVER;
            answersWithRecords = false;
            joinAt = NEVER;
            joinedAt = joinedAt == NEVER ? NEVER : Math.min(joinedAt, Time.plus(now, lingerNanos()));
        }
    }

    /** Returns the messages that are due. */
    public List<GossipMessage> tick(long now) {
        List<GossipMessage> due = new ArrayList<>();
        if (now >= answerAt) {
            if (answersWithRecords) {
                records.values().forEach(each -> due.add(new Copy(each)));
            }
            if (mayInform()) {
                due.add(digest(Purpose.ANSWERS));
            }
            answerAt = NEVER;
            answersWithRecords = false;
        }
        if (now >= joinAt) {
            joinAt = after(now, JOIN_AGAIN_NANOS);
            due.add(digest(Purpose.JOINS));
        }
        if (now >= joinedAt) {
            endJoin();
        }
        if (now >= compareAt) {
            due.add(digest(Purpose.COMPARES));
            beginRound(now, ROUND_NANOS);
        }
        return due;
    }

    /** The time of the next {@link #tick}. */
    public long wakeAt() {
        return Math.min(Math.min(answerAt, compareAt), Math.min(joinAt, joinedAt));
    }

    boolean mayInform() {
        return wasInformed;
    }

    /** How long a joining node goes on listening after the first answer. */
    long lingerNanos() {
        return 2L * MAX_DELAY_NANOS;
    }

    private void endJoin() {
        informed = true;
        wasInformed = true;
        joinAt = NEVER;
        joinedAt = NEVER;
    }

    private Digest digest(Purpose purpose) {
        return new Digest(id, purpose, hash());
    }

    String hash() {
        StringBuilder all = new StringBuilder();
        for (SharedRecord each : records.values()) {
            all.append(new SharedRecord("", each.stamp(), each.name()).text()).append(';');
        }
        return SharedRecord.nameOf(all.toString());
    }
}
