package dev.highlander.store.internal.session;

import dev.highlander.internal.shared.LockScope;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.internal.shared.ReservingStore;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.store.internal.protocol.RecordNames;
import dev.highlander.store.internal.protocol.StoreRules;
import dev.highlander.store.spi.Store;
import dev.highlander.time.Time;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** A node's reservations in a store. They need the same rights as its locks, so the node always has the mark. */
final class StoreReservations implements ReservationShelf {
    private final ReservingStore server;
    private final StoreSession session;
    private final StoreRules rules;
    private final Function<Key, Optional<String>> sharedNames;
    private final Namespace namespace;
    private final Shelf records;

    StoreReservations(
            ReservingStore server,
            StoreSession session,
            StoreRules rules,
            Function<Key, Optional<String>> sharedNames,
            Namespace namespace,
            Time time) {
        this.server = server;
        this.session = session;
        this.rules = rules;
        this.sharedNames = sharedNames;
        this.namespace = namespace;
        this.records = Shelf.keys(this::store, namespace, time);
    }

    private Store store() {
        try {
            return session.store();
        } catch (IllegalStateException closed) {
            throw new LocksUnavailableException("These locks are closed. Open new ones.", closed);
        }
    }

    @Override
    public boolean covers(Key key) {
        return key.normal() instanceof Key.Named
                && sharedNames.apply(key.normal()).isEmpty();
    }

    @Override
    public boolean reserves(boolean isSet) {
        return !rules.stopsOnOutage() && (isSet || server.keepsRecords());
    }

    @Override
    public Map<String, String> read(Collection<String> ids) {
        return records.read(ids);
    }

    @Override
    public boolean replace(String id, String expected, String text) {
        return records.replace(id, expected, text);
    }

    @Override
    public List<String> unmarkedNodes() {
        return session.unmarkedNodes().join().orElseThrow(() -> {
            String why = session.conditions
                    .present()
                    .problem()
                    .map(Condition.Problem::toString)
                    .orElse("Wait until this node has connected.");
            return new LocksUnavailableException("This node has no current list of the other nodes. " + why, null);
        });
    }

    /** A node with an unreleased hold never backs off: it tries again within a second, even if the store asks for a pause. */
    @Override
    public void reconnectUrgently(boolean isUrgent) {}

    @Override
    public Optional<LockScope> scope() {
        return Optional.of(new LockScope(server.place(), namespace));
    }

    @Override
    public Supplier<List<String>> entriesOf(Key key) {
        String name = sharedNames.apply(key.normal()).orElseGet(() -> RecordNames.ofKey(key, namespace));
        return () -> session.entries.identitiesOf(name);
    }
}
