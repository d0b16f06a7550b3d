package dev.highlander.store.internal.protocol;

import dev.highlander.lock.Bounds;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.spi.Moment;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * The times and the safety rules of the record protocol. Times are in nanoseconds.
 *
 * <p>This class is not final, so that tests can drop each rule.
 */
public class StoreRules {
    /** Takes must not crowd out heartbeats. A batch counts as one write. */
    static final int MAX_WRITES = 8;

    private final Lease lease;
    private final boolean stopsOnOutage;
    private final int batchSize;

    public StoreRules(Lease lease) {
        this(lease, false, 1);
    }

    public StoreRules(Lease lease, boolean stopsOnOutage, int batchSize) {
        this.lease = lease;
        this.stopsOnOutage = stopsOnOutage;
        this.batchSize = batchSize;
    }

    /** Whether a hold is lost as soon as one of its records is missing. */
    public final boolean stopsOnOutage() {
        return stopsOnOutage;
    }

    /** How many writes the store takes in one request. */
    final int batchSize() {
        return batchSize;
    }

    public final Lease lease() {
        return lease;
    }

    /** The wait before a failed request is repeated, and for a write to show in the view. */
    final long timeout() {
        return Math.min(lease.margin(), 1_000_000_000L);
    }

    /** The same while a hold is interrupted. An outage of 0.3 leases may leave only 0.1 leases to take a key back. */
    final long timeoutInAHurry() {
        return Math.min(lease.nanos() / 50, timeout());
    }

    /** When the stop of a child has to begin, if its trust counts from {@code from}. */
    final long stopsAt(Moment from, Moment now) {
        return from.deadBy(lease.nanos() - lease.stopBudget() - lease.margin(), now.leap());
    }

    /** A node leaves a key that it has released to the others for this long. */
    final long turn() {
        return Math.min(lease.margin(), 100_000_000L);
    }

    /** A version <em>stands still</em> after this time. All trust that rests on it has ended by then. */
    public long stillAfter(long leaseNanos) {
        return leaseNanos / 4 * 5;
    }

    /** How long the lease of a life still counts after its record has vanished. */
    long countsFor(long leaseNanos) {
        return stillAfter(leaseNanos);
    }

    /** Binds a content to its record. The time of the write is part of it, because another elector changes little else. */
    String seal(String name, String birth, Content content) {
        return RecordNames.hash(String.join(
                "\n",
                name,
                birth,
                content.holder(),
                Long.toString(content.written()),
                content.fact(ParsedRecord.LIFE),
                content.fact(ParsedRecord.LEASE),
                content.fact(ParsedRecord.TOKEN),
                content.fact(ParsedRecord.PREVIOUS),
                content.fact(ParsedRecord.ANNOUNCEMENT),
                content.fact(ParsedRecord.OVER)));
    }

    public ParsedRecord read(Item item, long now) {
        return new ParsedRecord(
                item,
                item.content().fact(ParsedRecord.SEAL).equals(seal(item.name(), item.birth(), item.content())),
                now);
    }

    /** The clock makes tokens rise even after a key was deleted. */
    long nextToken(long stored, long own, Moment now) {
        return Math.max(Math.max(stored, own) + 1, now.wallMicros() / 1000);
    }

    /** Trust counts from the sending of a write, however late the view that shows it arrives. */
    Moment trustFrom(Moment sent, Moment received) {
        return sent;
    }

    public final Guarantee guarantee() {
        long still = stillAfter(lease.nanos());
        Map<Mishap, Duration> takeover = new EnumMap<>(Mishap.class);
        takeover.put(Mishap.CLEAN_STOP, Duration.ZERO);
        takeover.put(Mishap.CRASH, Duration.ofNanos(still));
        // One more heartbeat may arrive, which the holder never sees.
        takeover.put(Mishap.HANG, Duration.ofNanos(lease.heartbeat() + still));
        takeover.put(Mishap.PARTITION, Duration.ofNanos(lease.heartbeat() + still));
        // A request that was sent during the outage has to time out. The store may have lost its records.
        Duration back = Duration.ofNanos(lease.replyLimit() + timeout() + still);
        takeover.put(Mishap.RESTART, back);
        takeover.put(Mishap.OUTAGE, back);
        takeover.put(Mishap.PROMOTION, back);
        return new Guarantee(true, true, Optional.of(lease), new Bounds(takeover, Optional.of(Duration.ZERO)));
    }
}
