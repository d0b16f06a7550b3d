package dev.highlander.store.internal.session;

import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.access.LeasedDirectory;
import dev.highlander.internal.shared.WriteProbe;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.store.internal.protocol.ForgetRule;
import dev.highlander.store.internal.protocol.ParsedRecord;
import dev.highlander.store.internal.protocol.RecordNames;
import dev.highlander.store.internal.protocol.StoreRules;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import dev.highlander.time.Time;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the keys of a namespace from their records. A holder counts as alive if its last heartbeat is recent by the wall clock, or if
 * another one arrives. No lock depends on this.
 */
public final class StoreDirectory implements KeyDirectory, LeasedDirectory {
    private static final StoreRules RULES = new StoreRules(Lease.DEFAULT);
    private static final long POLL_MILLIS = 200;

    /** Lends the store for one request. */
    public interface Lender {
        <T> T ask(Function<Store, T> request);

        static Lender of(Supplier<Store> store) {
            return new Lender() {
                @Override
                public <T> T ask(Function<Store, T> request) {
                    return request.apply(store.get());
                }
            };
        }
    }

    private final Lender store;
    private final Namespace namespace;
    private final Time time;

    /** The previous list. It remembers since when each version is known, so that only the first reading waits for a dead holder. */
    private volatile Map<String, ParsedRecord> known = Map.of();

    public StoreDirectory(Lender store, Namespace namespace, Time time) {
        this.store = store;
        this.namespace = namespace;
        this.time = time;
    }

    /** Returns the holder of a key. {@code life} is the record of the life that the key names, or null if that is missing. */
    static Optional<Holder> holder(ParsedRecord key, @Nullable ParsedRecord life) {
        if (life != null && life.isOver()) {
            return Optional.empty();
        }
        Optional<Instant> since = Optional.of(Instant.ofEpochMilli(key.content().since() / 1000));
        if (!key.life().isEmpty()) {
            return Optional.of(new Holder(key.node(), Optional.empty(), OptionalLong.of(key.token()), since));
        }
        return Optional.empty();
    }

    static ParsedRecord read(Item item) {
        return RULES.read(item, 0);
    }

    private Map<String, ParsedRecord> list() {
        Map<String, ParsedRecord> all = new HashMap<>();
        List<Item> items = store.ask(open -> open.list(Store.LOCKS));
        long now = time.nanos();
        for (Item item : items) {
            ParsedRecord before = known.get(item.name());
            all.put(item.name(), before != null && before.item().equals(item) ? before : RULES.read(item, now));
        }
        known = all;
        return all;
    }

    /** Waits until each holder that seems silent has sent a heartbeat, or has stood still and so counts as dead. */
    @Override
    public List<Entry> read() throws InterruptedException {
        Map<String, ParsedRecord> first = list();

        for (Map<String, ParsedRecord> all = first; ; all = list()) {
            List<Entry> entries = entries(first, all);
            if (entries.stream().noneMatch(entry -> entry.state() == State.SILENT)) {
                return entries;
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    @Override
    public Optional<String> writeRefusal() {
        return store.ask(open -> open instanceof WriteProbe server ? server.writeRefusal() : Optional.empty());
    }

    @Override
    public List<Entry> glance() {
        Map<String, ParsedRecord> all = list();
        return entries(all, all);
    }

    private List<Entry> entries(Map<String, ParsedRecord> first, Map<String, ParsedRecord> all) {
        List<Entry> entries = new ArrayList<>();
        for (ParsedRecord record : all.values()) {
            Key key = keyOf(record).orElse(null);
            ParsedRecord life = all.get(record.life());
            Optional<Holder> holder = holder(record, life);
            if (key == null || holder.isEmpty()) {
                continue;
            }
            ParsedRecord before = first.get(record.life());
            if (life != null
                    && (isRecent(life)
                            || before == null
                            || !before.item().version().equals(life.item().version()))) {
                entries.add(Entry.held(key, holder.get()));
            } else if (!standsStill(life == null ? record : life)) {
                entries.add(new Entry(key, State.SILENT, holder, Optional.empty()));
            }
        }
        return entries;
    }

    private boolean standsStill(ParsedRecord record) {
        return time.nanos() - record.seenAt() >= RULES.stillAfter(record.lease());
    }

    @Override
    public boolean isRollCallCostly() {
        return true;
    }

    /** Lists again after a conflict, because all instances of an application may forget a key at the same time. */
    @Override
    public boolean deleteIfFree(Key key) {
        Map<String, ParsedRecord> all = list();
        return recordsOf(key, all)
                .allMatch(record -> ForgetRule.isUnshared(record, key, namespace)
                        && ForgetRule.mayDelete(record, all, time.instant().toEpochMilli())
                        && (store.ask(open -> open.delete(Store.LOCKS, record.item()))
                                || !list().containsKey(record.name())));
    }

    private Stream<ParsedRecord> recordsOf(Key key, Map<String, ParsedRecord> all) {
        return all.values().stream()
                .filter(record -> keyOf(record).map(Key::normal).equals(Optional.of(key.normal())));
    }

    @Override
    public List<Duration> leases() {
        return list().values().stream()
                .filter(record ->
                        RecordNames.isLife(record.name()) && isOurs(record) && !record.isVisitor() && !record.isOver())
                .map(life -> Duration.ofNanos(life.lease()))
                .toList();
    }

    @Override
    public Optional<List<LastTerm>> lastTerms() {
        Map<String, ParsedRecord> all = list();
        return Optional.of(all.values().stream()
                .filter(record -> record.isSealed() && record.token() > 0)
                .flatMap(record ->
                        keyOf(record)
                                .map(key -> lastTerm(key, record, all.getOrDefault(record.life(), record)))
                                .stream())
                .toList());
    }

    /** {@code life} is the key's own record if the key is free, or if its life is missing. */
    private static LastTerm lastTerm(Key key, ParsedRecord record, ParsedRecord life) {
        ParsedRecord sign =
                life.isOver() && !life.hasLeft() ? record : life; // another node has ended that life, at any later time
        return new LastTerm(
                key,
                record.token(),
                record.life().isEmpty() || life.hasLeft() ? LastTerm.End.STOPPED : LastTerm.End.OPEN,
                Optional.of(record.node()),
                Optional.of(Instant.ofEpochMilli(sign.content().written() / 1000)),
                Optional.of(Duration.ofNanos(record.lease())).filter(lease -> !lease.isZero()));
    }

    private boolean isRecent(ParsedRecord life) {
        long ageMillis = time.instant().toEpochMilli() - life.content().written() / 1000;
        return !life.node().isEmpty() && Math.abs(ageMillis) < life.lease() / 2_000_000;
    }

    /** Empty for a life, for a key of another namespace, and for a record that is damaged. */
    private Optional<Key> keyOf(ParsedRecord record) {
        try {
            return record.key().isEmpty()
                    ? Optional.empty()
                    : Optional.of(Key.parse(record.key())).filter(key -> !(key instanceof Key.Named) || isOurs(record));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private boolean isOurs(ParsedRecord record) {
        return record.namespace().equals(namespace.name());
    }

    @Override
    public Roster roster() {
        List<String> connected = new ArrayList<>();
        Set<String> nodes = new HashSet<>();
        Set<Key> keys = new HashSet<>();
        for (ParsedRecord record : list().values()) {
            keyOf(record).ifPresent(keys::add);
            if (isOurs(record) && !record.isVisitor() && !record.node().isEmpty()) {
                nodes.add(record.node());
                if (RecordNames.isLife(record.name()) && !record.isOver() && !standsStill(record)) {
                    connected.add(record.node());
                }
            }
        }
        return new Roster(Optional.of(connected), nodes, keys);
    }
}
