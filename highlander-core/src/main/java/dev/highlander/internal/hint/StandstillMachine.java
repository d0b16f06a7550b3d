package dev.highlander.internal.hint;

import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.internal.hint.StandstillMessage.Begin;
import dev.highlander.internal.hint.StandstillMessage.Change;
import dev.highlander.internal.hint.StandstillMessage.End;
import dev.highlander.internal.hint.StandstillMessage.Present;
import dev.highlander.internal.hint.StandstillMessage.Roll;
import dev.highlander.internal.hint.StandstillMessage.Standstills;
import dev.highlander.internal.hint.StandstillMessage.Subject;
import dev.highlander.internal.shared.Gossip;
import dev.highlander.internal.shared.GossipMessage;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.internal.shared.Stamp;
import dev.highlander.time.Time;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which drains and pauses one node obeys. Texts, notes and the time go in, actions come out. There are no threads, no
 * I/O and no clock.
 *
 * <ul>
 *   <li>The store is the truth. The node reads it every {@link #READ_NANOS}, and before it acts on a request or answers a
 *       question. So a stored request takes effect even if its text is lost, and a late text changes nothing.
 *   <li>A request that is not stored becomes a record of the {@link Gossip}. It ends when a newer request is stored.
 *   <li>A drain that is not stored binds only the processes that hear it from the asker. So it ends with them.
 *   <li>While the store can't be read, its last content stays in force. The node then also believes texts about stored requests.
 *   <li>A text of 0.2.0 has no stamp. It counts as the latest request when it is first heard, and its repetitions are ignored.
 * </ul>
 */
final class StandstillMachine {
    static final long READ_NANOS = 10_000_000_000L;
    /** A read that takes longer counts as failed, so that requests do not wait for it. */
    static final long LONGEST_READ_NANOS = 20_000_000_000L;

    private static final int MOST_SEEN = 1000;
    private static final long NEVER = Long.MAX_VALUE;

    /** An order to the runner. */
    sealed interface Action {
        record Say(String text) implements Action {}

        /** Read the notes, and report the result with this number to {@link #loaded} or {@link #failed}. */
        record Load(long number) implements Action {}

        /** Answer a {@link Roll}, {@link Standstills}, or a request of 0.2.0. */
        record Answer(StandstillMessage question) implements Action {}
    }

    /** A request or a question, with the stamp of its text. */
    private record Heard(StandstillMessage message, Stamp stamp) {}

    private final List<String> names;
    private final boolean hasNotes;
    private final long answerNanos;
    private final Gossip gossip;

    private final Map<String, SharedRecord> stored = new HashMap<>();
    private KnownStandstills kept = KnownStandstills.NONE;
    private boolean hasStore;
    private String trouble = "";
    /** Stored standstills that this node has heard of but could not read, by id. */
    private final Map<String, Standstill> hearsay = new HashMap<>();
    /** The drains of this process that are not stored, by id. */
    private final Map<String, Standstill> drains = new HashMap<>();
    /** The latest requests that this node has acted on, or has learnt from other nodes. */
    private final Set<Change> seen = new LinkedHashSet<>();

    /** Messages that wait for the next read, and messages that wait for the end of the present one. */
    private final Set<Heard> unread = new LinkedHashSet<>();

    private final List<Heard> reading = new ArrayList<>();
    private long reads;
    private long readFailsAt = NEVER;
    private long readAt = NEVER;
    private boolean joins;
    private long startsAt = NEVER;
    private List<Action> out = new ArrayList<>();

    /**
     * @param names the names by which this node can be drained
     * @param answerNanos how long a start may wait for the records of other nodes
     */
    StandstillMachine(String id, List<String> names, boolean hasNotes, long answerNanos) {
        this.names = names;
        this.hasNotes = hasNotes;
        this.answerNanos = answerNanos;
        this.gossip = new Gossip(
                id,
                record -> begun(record).filter(what -> what.kind() == Kind.KEY).isEmpty());
    }

    /** The node has connected, for the first time or after an outage. */
    List<Action> connected(long now) {
        readAt = now;
        joins = true;
        startsAt = Time.plus(now, answerNanos);
        return tick(now);
    }

    /** Whether a child may start, because the node knows the pauses or has waited long enough for them. */
    boolean isInformed(long now) {
        return hasStore || answerNanos == 0 || now >= startsAt || (!joins && gossip.isInformed());
    }

    boolean hasConnected() {
        return startsAt != NEVER;
    }

    static boolean ignores(String text) {
        return GossipMessage.parse(text).isEmpty()
                && StandstillMessage.parse(text).isEmpty();
    }

    List<Action> hear(String text, long now) {
        List<GossipMessage> gossiped = GossipMessage.parse(text);
        for (GossipMessage each : gossiped) {
            gossip.hear(each, now);
            if (each instanceof GossipMessage.Copy copy) {
                Change.in(copy.record()).ifPresent(this::isNew);
            }
        }
        if (!gossiped.isEmpty()) {
            return tick(now); // the rest of such a text is meant for nodes of 0.2.0
        }
        Stamp stamp = SharedRecord.of("", text).stamp();
        for (StandstillMessage each : StandstillMessage.parse(text)) {
            if (each instanceof Present present) {
                compare(present.what(), now);
            } else if (each instanceof Change || each instanceof Roll || each instanceof Standstills) {
                unread.add(new Heard(each, stamp));
            }
        }
        return tick(now);
    }

    /** Takes the content of the store. Reads arrive in their order. */
    List<Action> read(List<SharedRecord> records, long now) {
        store(records);
        hasStore = true;
        trouble = "";
        hearsay.clear();
        return tick(now);
    }

    private void store(List<SharedRecord> records) {
        stored.clear();
        records.forEach(each -> stored.put(each.name(), each));
        kept = KnownStandstills.in(records);
    }

    /**
     * Ends the requests that are not stored, and that a stored one has replaced. All nodes make the same stamp for such an end,
     * and any later request has a higher one.
     */
    private void endReplaced(long now) {
        for (SharedRecord unstored : gossip.all()) {
            SharedRecord other = stored.get(unstored.name());
            Stamp stamp = unstored.stamp();
            if (other != null
                    && (kept.byId().containsKey(other.name()) || other.stamp().version() >= stamp.version())) {
                begun(unstored)
                        .ifPresent(what -> gossip.offer(
                                record(
                                        new End(Subject.of(what), what.since(), "a stored request"),
                                        new Stamp(stamp.token(), stamp.version(), stamp.id() + "~")),
                                now));
            }
        }
    }

    /** A {@link Action.Load} has succeeded. If there is a store, {@link #read} has been called with its content. */
    List<Action> loaded(long number, boolean isThere, long now) {
        if (number == reads && readFailsAt != NEVER) {
            if (!isThere) {
                store(List.of());
            }
            hasStore = isThere;
            endRead("", now);
        }
        return tick(now);
    }

    List<Action> failed(long number, String why, long now) {
        if (number == reads && readFailsAt != NEVER) {
            endRead(why, now);
        }
        return tick(now);
    }

    /** Takes the steps that are due, and returns all actions since the last call. */
    List<Action> tick(long now) {
        if (now >= readFailsAt) {
            endRead("The lock service does not answer.", now);
        }
        if (readFailsAt == NEVER && (now >= readAt || !unread.isEmpty())) {
            reading.addAll(unread);
            unread.clear();
            readAt = hasNotes ? Time.plus(now, READ_NANOS) : NEVER;
            if (hasNotes) {
                readFailsAt = Time.plus(now, LONGEST_READ_NANOS);
                out.add(new Action.Load(++reads));
            } else {
                endRead("", now);
            }
        }
        endReplaced(now);
        say(gossip.tick(now));
        drains.keySet().removeIf(this::hasEnded);
        List<Action> actions = out;
        out = new ArrayList<>();
        return actions;
    }

    /** The time of the next {@link #tick}. */
    long wakeAt(long now) {
        long read = readFailsAt == NEVER ? readAt : readFailsAt;
        return Math.min(Math.min(read, gossip.wakeAt()), isInformed(now) ? NEVER : startsAt);
    }

    private void endRead(String failure, long now) {
        readFailsAt = NEVER;
        trouble = failure;
        if (joins && !hasStore && failure.isEmpty() && answerNanos > 0) {
            gossip.join(now, answerNanos);
        }
        joins = joins && !failure.isEmpty();
        for (Heard each : reading) {
            if (each.message instanceof Change change) {
                obey(change, each.stamp, now);
            }
            if (!(each.message instanceof Change) || each.stamp.equals(Stamp.NONE)) {
                out.add(new Action.Answer(each.message));
            }
        }
        reading.clear();
    }

    private void obey(Change change, Stamp stamp, long now) {
        String id = change.subject().id();
        boolean isNew = isNew(change);
        boolean hasRead = hasStore && trouble.isEmpty();
        if (change instanceof Begin begin && begin.what().lasting()) {
            if (!hasRead && isNew) {
                hearsay.put(id, passing(begin.what()));
            }
            return;
        }
        if (change instanceof End && isNew) {
            hearsay.remove(id);
        }
        Optional<SharedRecord> known = gossip.get(id);
        if (change instanceof End && hasStore && known.isEmpty()) {
            return; // nothing is left to end, and nodes without records send no digests
        }
        SharedRecord record = record(change, stamp);
        if (stamp.equals(Stamp.NONE)) {
            record = isNew ? record(change, stampOf(change, highestVersion() + 1)) : known.orElse(record);
        }
        if (gossip.offer(record, now)
                && change instanceof Begin begin
                && begun(record).isPresent()
                && isMine(begin.what())) {
            drains.put(id, begin.what());
        }
    }

    /** Compares with a standstill that another node obeys. That node may be of 0.2.0, which takes no part in the gossip. */
    private void compare(Standstill what, long now) {
        Begin begin = new Begin(what);
        Optional<SharedRecord> known = gossip.get(begin.subject().id());
        if (known.isPresent() && begun(known.get()).isEmpty() && seen.contains(begin)) {
            out.add(new Action.Say(known.get().text())); // it has missed the end
        } else if (known.isEmpty() && what.kind() == Kind.KEY && !what.lasting() && !isInformed(now)) {
            isNew(begin);
            gossip.offer(record(begin, stampOf(begin, 0)), now);
        }
    }

    private boolean isNew(Change change) {
        boolean isNew = seen.add(change);
        if (seen.size() > MOST_SEEN) {
            seen.remove(seen.iterator().next());
        }
        return isNew;
    }

    private boolean isMine(Standstill what) {
        return what.kind() == Kind.NODE && names.contains(what.name());
    }

    private boolean hasEnded(String id) {
        return gossip.get(id).filter(record -> begun(record).isEmpty()).isPresent();
    }

    /** The standstills that this node obeys now, and the stored drains of other nodes. */
    KnownStandstills standstills() {
        Map<String, Standstill> all = new HashMap<>(hearsay);
        all.putAll(drains);
        for (SharedRecord record : gossip.all()) {
            begun(record)
                    .filter(what -> what.kind() == Kind.KEY)
                    .ifPresent(what -> all.put(record.name(), passing(what)));
        }
        all.putAll(kept.byId());
        return new KnownStandstills(all, kept.unreadable());
    }

    /** Returns who has ended the standstill with this id, if that is known. */
    Optional<String> ender(String id) {
        Stream<Change> records = Stream.concat(Optional.ofNullable(stored.get(id)).stream(), gossip.get(id).stream())
                .flatMap(record -> Change.in(record).stream());
        return Stream.concat(reading.stream().map(Heard::message), records)
                .flatMap(each -> each instanceof End end && end.subject().id().equals(id)
                        ? Stream.of(end.asker())
                        : Stream.empty())
                .findFirst();
    }

    long highestVersion() {
        return Math.max(SharedRecord.highestVersion(stored.values()), SharedRecord.highestVersion(gossip.all()));
    }

    /** Why the latest read has failed; empty if it has not. */
    String trouble() {
        return trouble;
    }

    /** Whether this node has records that exist only in the memory of nodes. */
    boolean remembers() {
        return !gossip.all().isEmpty() || !hearsay.isEmpty();
    }

    private void say(List<GossipMessage> messages) {
        List<String> all = new ArrayList<>();
        for (GossipMessage each : messages) {
            boolean asks =
                    each instanceof GossipMessage.Digest digest && digest.purpose() == GossipMessage.Purpose.JOINS;
            all.add(GossipMessage.write(each) + (asks ? ";" + StandstillMessage.write(new Standstills()) : ""));
        }
        MessageCodec.texts(all).forEach(text -> out.add(new Action.Say(text)));
    }

    private static SharedRecord record(Change change, Stamp stamp) {
        return new SharedRecord(change.subject().id(), stamp, StandstillMessage.write(change));
    }

    /** Makes a stamp for a request of 0.2.0. All nodes give it the same id. */
    private static Stamp stampOf(Change change, long version) {
        return new Stamp(0, version, SharedRecord.nameOf(StandstillMessage.write(change)));
    }

    private static Optional<Standstill> begun(SharedRecord record) {
        return Change.in(record).filter(Begin.class::isInstance).map(begin -> ((Begin) begin).what());
    }

    private static Standstill passing(Standstill what) {
        return new Standstill(what.kind(), what.name(), what.asker(), what.since(), false);
    }
}
