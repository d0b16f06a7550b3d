package dev.highlander.store;

import dev.highlander.store.memory.MemoryStore;
import dev.highlander.store.spi.Change;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.PollingView;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;

/** A connection to a {@link MemoryStore} that has one flaw. */
final class FlawedStore implements Store {
    private final MemoryStore shared;
    private final Flaw flaw;
    private final Thread test = Thread.currentThread();
    private final Phaser racers;
    private final Map<String, Optional<Item>> cache = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile StoreException failure;

    /** All concurrent writers meet at {@code racers}, between their comparison and their write. */
    FlawedStore(MemoryStore shared, Flaw flaw, Phaser racers) {
        this.racers = racers;
        this.shared = shared;
        this.flaw = flaw;
    }

    /** A write without a condition spares the locks, where it would fail the tests of races and edits too. */
    private boolean has(Flaw unconditional, String shelf) {
        return flaw == unconditional && !shelf.equals(LOCKS);
    }

    @Override
    public Optional<Item> create(String shelf, String name, Content content) {
        if (has(Flaw.CREATION_OVERWRITES, shelf)) {
            shared.read(shelf, name).ifPresent(old -> shared.delete(shelf, old));
        }
        return shared.create(shelf, name, content).map(this::shown);
    }

    @Override
    public Optional<Item> replace(String shelf, Item old, Content content) {
        if (has(Flaw.REPLACEMENT_CREATES, shelf)
                && shared.read(shelf, old.name()).isEmpty()) {
            return create(shelf, old.name(), content);
        }
        Optional<Item> match = match(shelf, old, Flaw.REPLACES_ANY_VERSION);
        if (flaw == Flaw.COMPARES_AND_SETS_IN_TWO_STEPS
                && !Thread.currentThread().equals(test)) {
            racers.arriveAndAwaitAdvance();
            synchronized (shared) {
                return match.flatMap(any -> shared.read(shelf, old.name()))
                        .flatMap(now -> shared.replace(shelf, now, content));
            }
        }
        Map<String, String> facts =
                new HashMap<>(flaw == Flaw.KEEPS_OLD_FACTS ? old.content().facts() : Map.of());
        facts.putAll(content.facts());
        String holder = flaw == Flaw.TRIMS_TEXTS ? content.holder().strip() : content.holder();
        Content stored = new Content(holder, content.since(), content.written(), content.seconds(), facts);
        return match.flatMap(present -> shared.replace(shelf, present, stored)).map(this::shown);
    }

    @Override
    public boolean delete(String shelf, Item old) {
        return match(shelf, old, Flaw.DELETES_ANY_VERSION)
                .filter(present -> shared.delete(shelf, present))
                .isPresent();
    }

    @Override
    public void writeAll(List<Change> changes) {
        for (Change change : changes) {
            Optional<Item> present = shared.read(LOCKS, change.name()).map(this::shown);
            if (present.equals(change.old()) || flaw == Flaw.BATCH_REPLACES_ANY_VERSION) {
                Store.super.writeAll(List.of(new Change(change.name(), present, change.content())));
            } else if (flaw == Flaw.BATCH_ENDS_AT_A_CONFLICT) {
                return;
            }
        }
    }

    @Override
    public int batchSize() {
        return 3;
    }

    private Optional<Item> match(String shelf, Item old, Flaw unconditional) {
        cache.clear();
        return shared.read(shelf, old.name())
                .filter(present ->
                        has(unconditional, shelf) || shown(present).version().equals(old.version()));
    }

    /** The versions and births of a memory store count its writes. */
    private Item shown(Item item) {
        long write = Long.parseLong(item.version());
        long version = switch (flaw) {
            case VERSION_IS_A_HASH -> item.content().hashCode();
            case VERSIONS_BEGIN_ANEW -> write - Long.parseLong(item.birth().replace("birth ", ""));
            case EDIT_KEEPS_THE_VERSION -> item.content().holder().equals(MemoryStoreTest.EDITOR) ? write - 1 : write;
            default -> write;
        };
        String birth = switch (flaw) {
            case BIRTH_IS_THE_NAME -> item.name();
            case BIRTH_IS_THE_VERSION -> item.version();
            default -> item.birth();
        };
        return new Item(item.name(), birth, Long.toString(version), item.content());
    }

    private List<Item> shown(List<Item> items) {
        return items.stream().map(this::shown).toList();
    }

    @Override
    public Optional<Item> read(String shelf, String name) {
        Optional<Item> present = shared.read(shelf, name).map(this::shown);
        return flaw == Flaw.CACHES_READS ? cache.computeIfAbsent(name, any -> present) : present;
    }

    @Override
    public Optional<List<Item>> readAll(String shelf, Set<String> names) {
        return flaw == Flaw.READS_UNNAMED_RECORDS ? Optional.of(list(shelf)) : Optional.empty();
    }

    @Override
    public List<Item> list(String shelf) {
        if (flaw == Flaw.NEVER_CONNECTS_AGAIN && failure != null) {
            throw failure;
        }
        try {
            return (flaw == Flaw.LISTS_TWO_SHELVES ? Stream.of(shelf, LOCKS) : Stream.of(shelf))
                    .flatMap(each -> shown(shared.list(each)).stream())
                    .toList();
        } catch (StoreException e) {
            if (flaw == Flaw.OUTAGE_LOOKS_EMPTY) {
                return List.of();
            }
            failure = e;
            throw e;
        }
    }

    @Override
    public void follow(Viewer viewer) throws InterruptedException {
        try {
            shared.follow(new FlawedViewer(viewer));
        } catch (InterruptedException e) {
            if (flaw == Flaw.IGNORES_INTERRUPTS) {
                closed.join();
            }
            throw e;
        }
    }

    private final class FlawedViewer implements Viewer {
        private final Viewer viewer;
        private final List<Item> lateKeys = new ArrayList<>();
        private boolean keysFollowLives;

        FlawedViewer(Viewer viewer) {
            this.viewer = viewer;
        }

        @Override
        public void all(List<Item> items) {
            keysFollowLives = flaw == Flaw.TORN_VIEW && hasALife(items);
            viewer.all(shown(items));
        }

        @Override
        public void changed(List<Item> items, List<String> deleted) {
            if (keysFollowLives && !hasALife(items) && deleted.isEmpty()) {
                lateKeys.addAll(items);
            } else {
                viewer.changed(shown(items), flaw == Flaw.VIEW_OMITS_DELETIONS ? List.of() : deleted);
                viewer.changed(List.copyOf(lateKeys), List.of());
                lateKeys.clear();
            }
        }

        private static boolean hasALife(List<Item> items) {
            return items.stream().anyMatch(item -> item.name().startsWith(PollingView.LIFE_PREFIX));
        }
    }

    @Override
    public void close() {
        closed.complete(null);
    }
}
