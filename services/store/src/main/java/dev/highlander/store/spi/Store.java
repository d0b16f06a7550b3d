package dev.highlander.store.spi;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.OutputStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One node's connection to a store that can compare and set a single record. Records lie on <em>shelves</em>, whose names have at most 63
 * lower-case letters, digits and dashes.
 *
 * <p>Writes to one record must be linearizable, and a read must include every write that had completed before it. Anybody may delete or
 * edit a record at any time.
 *
 * <p>Methods block, and up to twelve threads call them at once. Each but {@link #follow} must end within the limit that the store was
 * opened with. All throw {@link StoreException} unless the outcome is certain. They must never repeat a write by themselves, and must
 * connect again at the next call.
 */
public interface Store extends AutoCloseable {
    /** The shelf of lives and keys, for all namespaces. A store that may have lost writes must forget all of this shelf. */
    String LOCKS = "locks";

    /** Creates a record. Empty if the name is taken. */
    Optional<Item> create(String shelf, String name, Content content);

    /** Replaces exactly the version {@code old}. Empty if the record has another one, or is missing: this never creates a record. */
    Optional<Item> replace(String shelf, Item old, Content content);

    /** Deletes exactly the version {@code old}. Returns false if the record has another one, or is missing. */
    boolean delete(String shelf, Item old);

    /**
     * Creates or replaces up to {@link #batchSize} different keys on {@link #LOCKS}. Each change has its own condition, as in
     * {@link #create} or {@link #replace}. One that conflicts is skipped, and the others are still carried out. They need no order and
     * no transaction, so after a failure any of them may have been written. The caller learns the outcomes from its view.
     */
    default void writeAll(List<Change> changes) {
        for (Change change : changes) {
            var _ = change.old().isPresent()
                    ? replace(LOCKS, change.old().get(), change.content())
                    : create(LOCKS, change.name(), change.content());
        }
    }

    /**
     * How many changes {@link #writeAll} sends in one request. Override both methods, so that a holder can take many keys back in time
     * when the store has lost them. With the default of 1, nodes never call that method. Returns at once.
     */
    default int batchSize() {
        return 1;
    }

    Optional<Item> read(String shelf, String name);

    /**
     * Reads those of the named records that exist, in one request. Empty by default, which says that the store has no such request. Nodes
     * then choose between single reads and a list.
     */
    default Optional<List<Item>> readAll(String shelf, Set<String> names) {
        return Optional.empty();
    }

    List<Item> list(String shelf);

    /**
     * Shows {@code viewer} all records of {@link #LOCKS}, and then each change, until the thread is interrupted. The first list must
     * arrive within the limit. This method may return at any time, and is then called again.
     *
     * <p>After each call of {@code viewer}, no key in the view may be older than a life in it: a view that shows a write to a life
     * includes all earlier writes to keys, even edits and deletions. It may skip versions, and it may show a key before an earlier write
     * to a life. But it must not show a write that can still be lost. {@link PollingView} makes such a view from plain reads.
     */
    void follow(Viewer viewer) throws InterruptedException;

    /** Receives a view. Its methods return at once. */
    interface Viewer {
        /** Replaces the whole view. */
        void all(List<Item> items);

        /** Applies changes, all at once. */
        void changed(List<Item> items, List<String> deleted);
    }

    /** Whether the store has loaded this version of a record from a dump, which may lack later ones. False by default. */
    default boolean isRestored(String shelf, String name) {
        return false;
    }

    /** The place for the output of an agent's jobs, which needs rights of its own. Empty by default. Returns at once. */
    default Optional<OutputStore> outputs(Namespace namespace) {
        return Optional.empty();
    }

    /** Something that an operator should fix, although the store works. Returns at once. */
    default Optional<Problem> warning() {
        return Optional.empty();
    }

    /** All warnings, the most urgent first. Override this instead of {@link #warning} if there can be several. Returns at once. */
    default List<Problem> warnings() {
        return warning().stream().toList();
    }

    /** Whether a {@linkplain StoreException#refusal refusal} may end by itself, as that of a full server. False by default. */
    default boolean mayPass(Problem refusal) {
        return false;
    }

    /** Ends all connections, without waiting for a server. */
    @Override
    void close();
}
