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
 *   <li>A node sends its digest every {@link #ROUND_NANOS}, so messages may be lost. It leaves a round out if another node has
 *       sent the same digest, or if no node seems to have a record. Nodes that agree thus cost about one text a round in all.
 *   <li>A node that has connected is not {@linkplain #isInformed() informed} until it has the records of a node that was.
 * </ul>
 */
public final class Gossip {
    public static final long ROUND_NANOS = 5_000_000_000L;
    /** The most spent records that are kept. They must outlive every copy of the records that they replaced. */
    public static final int MOST_SPENT = 200;

    private static final long JOIN_AGAIN_NANOS = 250_000_000L;
    private static final int LONGEST_DELAY_NANOS = 100_000_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final String id;
    private final Predicate<SharedRecord> isSpent;
    /** Sorted, so that equal records give equal digests. */
    private final Map<String, SharedRecord> records = new TreeMap<>();

    private long compareAt = NEVER;
    private boolean heardSame;
    private boolean heardOther;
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
        if (known != null && !record.stamp().isAfter(known.stamp())) {
            return record.stamp().equals(known.stamp());
        }
        if (GossipMessage.write(new Copy(record)).length() > Messages.MAX_LENGTH) {
            return false; // it could never be passed on
        }
        records.put(record.name(), record);
        if (records.size() > MOST_SPENT) {
            surplus(records.values(), isSpent).forEach(each -> records.remove(each.name()));
        }
        compareSoon(now);
        return true;
    }

    /** Returns the oldest spent records beyond {@link #MOST_SPENT}. All nodes choose the same ones. */
    static List<SharedRecord> surplus(Collection<SharedRecord> records, Predicate<SharedRecord> isSpent) {
        return records.stream()
                .filter(isSpent)
                .sorted(Comparator.comparing(SharedRecord::stamp)
                        .thenComparing(SharedRecord::name)
                        .reversed())
                .skip(MOST_SPENT)
                .toList();
    }

    private void compareSoon(long now) {
        compareAt = Math.min(compareAt, Time.plus(now, ROUND_NANOS));
    }

    /** Asks for the records of other nodes, and repeats that until one has answered or {@code patience} has passed. */
    public void join(long now, long patience) {
        informed = false;
        joinAt = now;
        joinedAt = Time.plus(now, patience);
    }

    /** Whether the latest {@link #join} has ended. */
    public boolean isInformed() {
        return informed;
    }

    /** Call {@link #tick} afterwards. */
    public void hear(GossipMessage message, long now) {
        if (message instanceof Copy copy) {
            offer(copy.record(), now);
        } else if (message instanceof Digest digest && !digest.sender().equals(id)) {
            compare(digest, now);
        }
    }

    private void compare(Digest digest, long now) {
        boolean same = digest.hash().equals(hash());
        if (digest.purpose() == Purpose.ANSWERS) {
            if (same) {
                endJoin();
                answerAt = NEVER;
                answersWithRecords = false;
            }
            return;
        }
        if (same) {
            heardSame = true;
        } else {
            heardOther = true; // the sender may have more, and sends it when it hears this node's digest
            answersWithRecords = true;
            compareSoon(now);
        }
        if (!same || digest.purpose() == Purpose.JOINS) {
            answerAt = Math.min(answerAt, Time.plus(now, Math.floorMod(id.hashCode(), LONGEST_DELAY_NANOS)));
        }
    }

    /** Returns the messages that are due. */
    public List<GossipMessage> tick(long now) {
        List<GossipMessage> due = new ArrayList<>();
        if (now >= answerAt) {
            if (answersWithRecords) {
                records.values().forEach(each -> due.add(new Copy(each)));
            }
            if (wasInformed) {
                due.add(digest(Purpose.ANSWERS));
            }
            answerAt = NEVER;
            answersWithRecords = false;
        }
        if (now >= joinAt) {
            joinAt = Time.plus(now, JOIN_AGAIN_NANOS);
            due.add(digest(Purpose.JOINS));
        }
        if (now >= joinedAt) {
            endJoin();
        }
        if (now >= compareAt) {
            if (heardOther || !heardSame) {
                due.add(digest(Purpose.COMPARES));
            }
            heardSame = false;
            heardOther = false;
            compareAt = records.isEmpty() ? NEVER : Time.plus(now, ROUND_NANOS);
        }
        return due;
    }

    /** The time of the next {@link #tick}. */
    public long wakeAt() {
        return Math.min(Math.min(answerAt, compareAt), Math.min(joinAt, joinedAt));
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

    private String hash() {
        StringBuilder all = new StringBuilder();
        for (SharedRecord each : records.values()) {
            all.append(new SharedRecord("", each.stamp(), each.name()).text()).append(';');
        }
        return SharedRecord.nameOf(all.toString());
    }
}
