package dev.highlander.store.internal.session;

import dev.highlander.internal.shared.ComparingStore;
import dev.highlander.internal.shared.ConditionalReads;
import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.internal.shared.VolatileStore;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.NoteBoard;
import dev.highlander.spi.OutputStore;
import dev.highlander.store.internal.protocol.RecordNames;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import dev.highlander.time.Time;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The notes of a namespace, or the records of its jobs: one text in each record. No view follows them. */
public sealed class Shelf implements JobRecords, ConditionalReads, KeyShelf, OutputStore.Source {
    private static final String TEXT = "text";
    private static final String JOBS = "job";
    /** A request costs about as much as this many records of a list. */
    private static final int RECORDS_PER_REQUEST = 20;

    private static final int MAX_WRITTEN = 2000;

    private final Supplier<Store> store;
    private final Namespace namespace;
    private final String name;
    private final String prefix;
    private final Time time;

    /** The results of this node's latest writes. A version never repeats, so it can stand for its text in the next write. */
    private final Map<String, Item> written = new ConcurrentHashMap<>();

    /** The records that the last {@link #reread} has found unchanged, as during a long run. Only these are worth a comparison. */
    private volatile Map<String, Item> resting = Map.of();

    /** The length of the latest list. If the shelf has grown since, the next list comes too early, and corrects this. */
    private volatile int listedRecords;

    private Shelf(Supplier<Store> store, String kind, Namespace namespace, Time time) {
        this.store = store;
        this.namespace = namespace;
        this.name = kind + "-" + RecordNames.hash(namespace.name()).substring(0, 16);
        this.prefix = "highlander-" + name + "-";
        this.time = time;
    }

    public static Shelf notes(Supplier<Store> store, Namespace namespace, Time time) {
        return new Shelf(store, "note", namespace, time);
    }

    public static Shelf jobs(Supplier<Store> store, Namespace namespace, Time time) {
        return new Shelf(store, JOBS, namespace, time);
    }

    static Shelf keys(Supplier<Store> store, Namespace namespace, Time time) {
        return new Shelf(store, "term", namespace, time);
    }

    /** The records of jobs, for a node whose store has reservations. */
    static final class WithReservations extends Shelf implements ReservationShelf.Source {
        private final ReservationShelf reservations;

        WithReservations(Supplier<Store> store, Namespace namespace, Time time, ReservationShelf reservations) {
            super(store, JOBS, namespace, time);
            this.reservations = reservations;
        }

        @Override
        public ReservationShelf reservations() {
            return reservations;
        }
    }

    @Override
    public Optional<Problem> absence() {
        return Optional.empty();
    }

    @Override
    public Map<String, String> read(Collection<String> ids) {
        return textsOf(items(ids));
    }

    @Override
    public Map<String, String> readAll() {
        return textsOf(allItems());
    }

    /** Reads all records, by their ids. */
    Map<String, Item> allItems() {
        return byId(list());
    }

    /** See {@link VolatileStore#losses}. */
    long losses() {
        return store.get() instanceof VolatileStore server ? server.losses() : 0;
    }

    /** Writes a lost record again with its original time, unless somebody has changed what was {@code found} in its place. */
    void restore(Item lost, @Nullable Item found) {
        var _ = found == null
                ? store.get().create(name, lost.name(), lost.content())
                : store.get().replace(name, found, lost.content());
    }

    @Override
    public Map<String, String> reread(Map<String, String> known) {
        Map<String, Item> found = new HashMap<>(resting);
        found.keySet().retainAll(known.keySet());
        Set<String> same = !found.isEmpty() && store.get() instanceof ComparingStore server
                ? server.unchanged(name, found.values().stream().collect(Collectors.toMap(Item::name, Item::version)))
                : Set.of();
        found.values().removeIf(item -> !same.contains(item.name()));
        found.putAll(items(
                known.keySet().stream().filter(id -> !found.containsKey(id)).toList()));
        Map<String, String> texts = textsOf(found);
        found.entrySet().removeIf(each -> !textOf(each.getValue()).equals(known.get(each.getKey())));
        resting = found;
        return texts;
    }

    private Map<String, Item> items(Collection<String> ids) {
        Set<String> names = ids.stream().map(id -> prefix + id).collect(Collectors.toSet());
        Optional<List<Item>> batch = names.size() > 1 ? store.get().readAll(name, names) : Optional.empty();
        return byId(batch.orElseGet(() -> readSinglyOrList(names)));
    }

    private List<Item> readSinglyOrList(Set<String> names) {
        return (names.size() - 1) * RECORDS_PER_REQUEST > listedRecords
                ? list().stream().filter(item -> names.contains(item.name())).toList()
                : names.stream()
                        .flatMap(each -> store.get().read(name, each).stream())
                        .toList();
    }

    private List<Item> list() {
        List<Item> all = store.get().list(name);
        listedRecords = all.size();
        return all;
    }

    private Map<String, Item> byId(List<Item> found) {
        Map<String, Item> items = new HashMap<>();
        for (Item item : found) {
            if (item.name().startsWith(prefix)) {
                items.put(item.name().substring(prefix.length()), item);
            }
        }
        return items;
    }

    static Map<String, String> textsOf(Map<String, Item> items) {
        Map<String, String> texts = new HashMap<>();
        items.forEach((id, item) -> texts.put(id, textOf(item)));
        return texts;
    }

    @Override
    public boolean isRestored(String id) {
        return store.get().isRestored(name, prefix + id);
    }

    /** A record whose text was removed by an edit is damaged, not absent. */
    static String textOf(Item item) {
        return item.content().facts().getOrDefault(TEXT, "?");
    }

    @Override
    public boolean replace(String id, String expected, String text) {
        NoteBoard.check(id, text);
        Item own = written.get(id);
        if (own != null && textOf(own).equals(expected) && write(id, Optional.of(own), text)) {
            return true;
        }
        Optional<Item> old = store.get().read(name, prefix + id);
        return old.map(Shelf::textOf).orElse("").equals(expected) && write(id, old, text);
    }

    @Override
    public Map<String, String> readKeyRecords() {
        return keys(store, namespace, time).readAll();
    }

    @Override
    public Map<String, String> readKeyRecords(Collection<String> ids) {
        Shelf keys = keys(store, namespace, time);
        keys.listedRecords = listedRecords; // most jobs have a reservation
        return keys.read(ids);
    }

    @Override
    public boolean replaceKeyRecord(String id, String expected, String text) {
        return keys(store, namespace, time).replace(id, expected, text);
    }

    @Override
    public Optional<OutputStore> outputs() {
        return store.get().outputs(namespace);
    }

    /** Writes a text over any other. */
    void put(String id, String text) {
        boolean isWritten = false;
        while (!isWritten) {
            isWritten = write(id, store.get().read(name, prefix + id), text);
        }
        written.remove(id); // notes come and go, and other nodes remove them
    }

    private boolean write(String id, Optional<Item> old, String text) {
        written.remove(id);
        if (text.isEmpty()) {
            return old.isEmpty() || store.get().delete(name, old.get());
        }
        long now = time.instant().toEpochMilli() * 1000;
        Content content = new Content("", now, now, 1, Map.of(TEXT, text));
        Optional<Item> next = old.isEmpty()
                ? store.get().create(name, prefix + id, content)
                : store.get().replace(name, old.get(), content);
        if (written.size() >= MAX_WRITTEN) {
            written.clear(); // jobs may come and go, and a miss costs only a read
        }
        next.ifPresent(item -> written.put(id, item));
        return next.isPresent();
    }
}
