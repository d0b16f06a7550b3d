package dev.highlander.mongodb.internal;

import com.mongodb.ClientSessionOptions;
import com.mongodb.ReadConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.FindIterable;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.InsertOneModel;
import dev.highlander.internal.shared.ComparingStore;
import dev.highlander.internal.shared.ReservingStore;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Namespace;
import dev.highlander.mongodb.internal.Deployment.Link;
import dev.highlander.spi.OutputStore;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.PollingView;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * Records in one collection. The view polls, because a standalone server has no change streams. No read shows a node a write
 * that a crash or a failover can still undo.
 */
final class MongoStore implements Store, ReservingStore, ComparingStore {
    static final String COLLECTION = "highlander_locks";

    private static final Bson LIVES = Documents.startingWith(LOCKS, PollingView.LIFE_PREFIX);
    private static final Bson KEYS = Filters.and(Documents.startingWith(LOCKS, ""), Filters.not(LIVES));
    private static final Bson NO_RECORD = Filters.eq(Documents.id(LOCKS, ""));

    /** Three polls between two heartbeats of the default lease, which leaves a third of a second for a handover within one. */
    private static final Duration MAX_IDLE_INTERVAL = Duration.ofMillis(670);

    private final Deployment deployment;
    private final String database;
    private final boolean isVisitor;
    private final PollingView view;

    // These two only say which records a list expects, so they may be outdated.
    private final Map<Bson, List<Item>> listed = new ConcurrentHashMap<>();
    private volatile @Nullable Item lastSent;

    MongoStore(MongoUrl url, Duration limit, Duration pollInterval, boolean isVisitor) {
        this.deployment = new Deployment(url, limit);
        this.database = url.database;
        this.isVisitor = isVisitor;
        Duration idle = Collections.min(List.of(limit.dividedBy(4), MAX_IDLE_INTERVAL));
        this.view = new PollingView(pollInterval, Collections.max(List.of(pollInterval, idle)));
    }

    @Override
    public Optional<Item> create(String shelf, String name, Content content) {
        BsonDocument next = Documents.newVersion(shelf, name, UUID.randomUUID().toString(), content);
        Item item = Documents.item(next, Fingerprint.of(next));
        boolean isWritten = write(shelf, records -> Documents.unlessTaken(records, new InsertOneModel<>(next)));
        return isWritten ? Optional.of(item) : Optional.empty();
    }

    @Override
    public Optional<Item> replace(String shelf, Item old, Content content) {
        BsonDocument next = Documents.newVersion(shelf, old.name(), old.birth(), content);
        Item item = Documents.item(next, Fingerprint.of(next));
        lastSent = item;
        Bson unchanged = Documents.unchanged(shelf, old);
        boolean isWritten =
                write(shelf, records -> records.replaceOne(unchanged, next).getMatchedCount() == 1);
        return isWritten ? Optional.of(item) : Optional.empty();
    }

    @Override
    public boolean delete(String shelf, Item old) {
        Bson unchanged = Documents.unchanged(shelf, old);
        return write(shelf, records -> records.deleteOne(unchanged).getDeletedCount() == 1);
    }

    private boolean write(String shelf, Predicate<MongoCollection<BsonDocument>> request) {
        try {
            return deployment.ask(COLLECTION, link -> request.test(link.collection()));
        } finally {
            view.wrote(shelf);
        }
    }

    @Override
    public Optional<Item> read(String shelf, String name) {
        Bson named = Filters.eq(Documents.id(shelf, name));
        return deployment.ask(COLLECTION, link -> {
            BsonDocument found = (link.isStandalone() ? link.collection() : linearizable(link))
                    .find(named)
                    .projection(Documents.WITH_FINGERPRINT)
                    .first();
            awaitJournal(link);
            return Optional.ofNullable(found).map(Documents::found);
        });
    }

    @Override
    public Optional<List<Item>> readAll(String shelf, Set<String> names) {
        return Optional.of(select(shelf, names, Documents.WITH_FINGERPRINT));
    }

    private List<Item> select(String shelf, Set<String> names, Bson projection) {
        Bson named = Filters.in(
                "_id", names.stream().map(name -> Documents.id(shelf, name)).toList());
        return new OrderedReads((records, session, filter) -> fetchAll(records.find(session, filter), projection))
                .find(named);
    }

    @Override
    public Set<String> unchanged(String shelf, Map<String, String> versions) {
        return select(shelf, versions.keySet(), Documents.WITHOUT_CONTENT).stream()
                .filter(item -> item.version().equals(versions.get(item.name())))
                .map(Item::name)
                .collect(Collectors.toSet());
    }

    @Override
    public List<Item> list(String shelf) {
        return new OrderedReads(this::fetchChanges).find(Documents.startingWith(shelf, ""));
    }

    @Override
    public void follow(Viewer viewer) throws InterruptedException {
        OrderedReads reads = new OrderedReads(this::fetchChanges);
        try {
            view.follow(viewer, () -> reads.find(LIVES), () -> reads.find(KEYS));
        } catch (StoreException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw e;
        }
    }

    private interface Query {
        List<Item> fetch(MongoCollection<BsonDocument> records, ClientSession session, Bson filter);
    }

    /**
     * A series of reads that never goes back in time, even across a failover. Each has a causally consistent session that continues
     * the previous one, because a request that has timed out may still be using its own.
     *
     * <p>MongoDB promises linearizable reads only for a single document. So the first session begins with such a read, which proves that
     * the server is still the primary, and moves the session's time beyond every completed write.
     */
    private final class OrderedReads {
        private final Query query;
        private final Map<Bson, List<Item>> previous = new HashMap<>();
        private @Nullable BsonDocument clusterTime;
        private @Nullable BsonTimestamp operationTime;

        OrderedReads(Query query) {
            this.query = query;
        }

        List<Item> find(Bson filter) {
            return deployment.ask(COLLECTION, link -> {
                List<Item> items = inSession(link, filter);
                if (!items.equals(previous.put(filter, items))) {
                    awaitJournal(link);
                }
                return items;
            });
        }

        private List<Item> inSession(Link link, Bson filter) {
            try (ClientSession session = link.client()
                    .startSession(ClientSessionOptions.builder()
                            .causallyConsistent(true)
                            .build())) {
                if (operationTime != null) {
                    session.advanceClusterTime(clusterTime);
                    session.advanceOperationTime(operationTime);
                } else if (!link.isStandalone()) {
                    linearizable(link).find(session, NO_RECORD).first();
                }
                List<Item> items = query.fetch(link.collection(), session, filter);
                clusterTime = session.getClusterTime();
                operationTime = session.getOperationTime();
                return items;
            }
        }
    }

    /** Fetches only what has changed since the last list. The first list, and the one after a deletion, fetch everything. */
    private List<Item> fetchChanges(MongoCollection<BsonDocument> records, ClientSession session, Bson filter) {
        List<Item> items = Optional.ofNullable(listed.get(filter))
                .map(last -> new Difference(last.stream().map(this::orLastSent).toList()))
                .flatMap(difference -> difference.apply(
                        records.aggregate(session, difference.query(filter)).into(new ArrayList<>())))
                .orElseGet(() -> fetchAll(records.find(session, filter), Documents.WITH_FINGERPRINT));
        listed.put(filter, items);
        return items;
    }

    private static List<Item> fetchAll(FindIterable<BsonDocument> matches, Bson projection) {
        return List.copyOf(matches.projection(projection).map(Documents::found).into(new ArrayList<>()));
    }

    /** Spares a node the download of its own heartbeat. */
    private Item orLastSent(Item known) {
        Item sent = lastSent;
        return sent != null
                        && sent.name().equals(known.name())
                        && sent.content().written() > known.content().written()
                ? sent
                : known;
    }

    private static MongoCollection<BsonDocument> linearizable(Link link) {
        return link.collection().withReadConcern(ReadConcern.LINEARIZABLE);
    }

    /**
     * A standalone server shows a write before it is in the journal, whatever the read concern. A crash could then undo a take that a view
     * has granted. So a write that changes nothing waits for the journal of the process that has answered the read. A visitor holds no
     * key, and may lack the right to write.
     */
    private void awaitJournal(Link link) {
        if (link.isStandalone() && !isVisitor) {
            link.collection().deleteOne(NO_RECORD);
            if (link.hasRestarted()) {
                throw deployment.problems.restarted();
            }
        }
    }

    @Override
    public Optional<OutputStore> outputs(Namespace namespace) {
        return Optional.of(new MongoOutputs(deployment, namespace));
    }

    @Override
    public Optional<Problem> warning() {
        return deployment.warning();
    }

    /** The only member of a replica set is a secondary for a moment after each start. */
    @Override
    public boolean mayPass(Problem refusal) {
        return refusal.code().equals(MongoProblems.REPLICA);
    }

    @Override
    public boolean keepsRecords() {
        return true;
    }

    @Override
    public String place() {
        return "mongodb " + database;
    }

    /** A dump keeps the births, and the members of two replica sets can have the same names. */
    @Override
    public String process() {
        return deployment.process();
    }

    @Override
    public void close() {
        deployment.close();
    }
}
