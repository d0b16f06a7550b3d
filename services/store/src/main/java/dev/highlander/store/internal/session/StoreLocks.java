package dev.highlander.store.internal.session;

import dev.highlander.internal.clash.KeyCollisionWatch;
import dev.highlander.internal.shared.ReservingStore;
import dev.highlander.internal.shared.ShelfOffer;
import dev.highlander.lock.Check;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Claimant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Holder;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.lock.Notes;
import dev.highlander.lock.Subscription;
import dev.highlander.store.internal.protocol.Identity;
import dev.highlander.store.internal.protocol.ParsedRecord;
import dev.highlander.store.internal.protocol.RecordNames;
import dev.highlander.store.internal.protocol.StoreRules;
import dev.highlander.store.spi.Store;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The locks of one node in a {@link Store}. */
public final class StoreLocks implements Locks {
    /** A question and its answer are one write each. The rest is for a busy server. */
    public static final Duration ANSWER_TIME = Duration.ofSeconds(3);

    private final Store store;
    private final Node node;
    private final Identity identity;
    private final Guarantee guarantee;
    private final Function<Key, Optional<String>> sharedNames;
    private final Time time;
    private final String where;
    private final StoreSession session;
    private final JobRecords jobRecords;
    private final KeyCollisionWatch collisions;
    private volatile boolean closed;

    public StoreLocks(
            Store store,
            Node node,
            Identity identity,
            Guarantee guarantee,
            StoreRules rules,
            Function<Key, Optional<String>> sharedNames,
            Time time,
            Site site,
            @Nullable String application) {
        this.store = store;
        this.node = node;
        this.identity = identity;
        this.guarantee = guarantee;
        this.sharedNames = sharedNames;
        this.time = time;
        this.where = site.name();
        this.session = new StoreSession(store, rules, node, identity, time, site);
        Namespace namespace = identity.namespace();
        this.jobRecords = store instanceof ReservingStore reserving
                ? new Shelf.WithReservations(
                        session::store,
                        namespace,
                        time,
                        new StoreReservations(reserving, session, rules, sharedNames, namespace, time))
                : Shelf.jobs(session::store, namespace, time);
        this.collisions = new KeyCollisionWatch(namespace, session.conditions, Troubles.LOG);
        collisions.watch(this, application);
    }

    @Override
    public Claim claim(Key key, Claimant claimant) {
        Objects.requireNonNull(claimant, "claimant");
        if (closed) {
            throw new IllegalStateException("These locks are closed. Open new ones to claim " + key + ".");
        }
        boolean isShared = sharedNames.apply(key.normal()).isPresent();
        return collisions.add(key, session.claim(key, nameOf(key), isShared, ShelfOffer.to(claimant, this)));
    }

    private String nameOf(Key key) {
        return sharedNames.apply(key.normal()).orElseGet(() -> RecordNames.ofKey(key, identity.namespace()));
    }

    /** Asks the store, because this node's view may not show the latest take yet. */
    @Override
    public CompletionStage<Optional<Holder>> holder(Key key) {
        String name = nameOf(key);
        return CompletableFuture.supplyAsync(
                () -> read(name).flatMap(this::holderOf), work -> time.fork("highlander-holder", work));
    }

    private Optional<Holder> holderOf(ParsedRecord key) {
        ParsedRecord life = key.life().isEmpty() ? null : read(key.life()).orElse(null);
        return StoreDirectory.holder(key, life).filter(_ -> life == null || !session.silentLives.has(life));
    }

    private Optional<ParsedRecord> read(String name) {
        return session.store().read(Store.LOCKS, name).map(StoreDirectory::read);
    }

    @Override
    public Guarantee guarantee() {
        return guarantee;
    }

    @Override
    public Condition condition() {
        return session.conditions.present();
    }

    @Override
    public List<Condition.Problem> problems() {
        return session.conditions.problems();
    }

    @Override
    public boolean mayPass(Condition.Problem refusal) {
        return store.mayPass(refusal);
    }

    @Override
    public Subscription listen(Consumer<Condition> listener) {
        return session.conditions.listen(listener);
    }

    @Override
    public Subscription listenToChecks(Consumer<Check> listener) {
        return session.checks.listen(listener);
    }

    @Override
    public Optional<Messages> messages() {
        return Optional.of(session.messages);
    }

    @Override
    public Optional<Notes> notes() {
        return Optional.of(session.notes.board());
    }

    @Override
    public JobRecords jobRecords() {
        return jobRecords;
    }

    @Override
    public Optional<KeyDirectory> keyDirectory() {
        return Optional.of(new StoreDirectory(StoreDirectory.Lender.of(session::store), identity.namespace(), time));
    }

    @Override
    public Node node() {
        return node;
    }

    @Override
    public Time time() {
        return time;
    }

    @Override
    public void close() {
        closed = true;
        session.close();
    }

    @Override
    public String toString() {
        return "locks in " + where + ", namespace " + identity.namespace().name();
    }
}
