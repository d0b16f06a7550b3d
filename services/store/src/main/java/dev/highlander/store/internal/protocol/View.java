package dev.highlander.store.internal.protocol;

import dev.highlander.store.spi.Item;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The lives and keys of the store as this node has read them, and how long each version has been known. */
final class View {
    final SeenLeases leases;

    private final StoreRules rules;
    private final Map<String, ParsedRecord> lives = new LinkedHashMap<>();
    private final Map<String, ParsedRecord> keys = new HashMap<>();
    private final Map<String, Set<String>> keysOfLife = new HashMap<>();

    View(StoreRules rules) {
        this.rules = rules;
        this.leases = new SeenLeases(rules);
    }

    void all(List<Item> items, long now) {
        Set<String> gone = new HashSet<>(lives.keySet());
        gone.addAll(keys.keySet());
        items.forEach(item -> gone.remove(item.name()));
        changed(items, gone, now);
    }

    void changed(List<Item> items, Collection<String> deleted, long now) {
        deleted.stream().filter(lives::containsKey).forEach(life -> leases.vanished(life, now));
        deleted.forEach(this::remove);
        for (Item item : items) {
            ParsedRecord known = get(item.name());
            if (known == null || !isSame(known.item(), item)) {
                remove(item.name());
                add(rules.read(item, now));
            }
        }
        for (Item item : items) {
            ParsedRecord life = lives.get(item.name());
            if (life != null) {
                leases.saw(life, namespaceOf(life));
            }
        }
    }

    /** A stand-in has no namespace, but the keys that name it do. */
    private String namespaceOf(ParsedRecord life) {
        return life.namespace().isEmpty()
                ? keysOf(life.name()).stream()
                        .findAny()
                        .map(keys::get)
                        .map(ParsedRecord::namespace)
                        .orElse("")
                : life.namespace();
    }

    private static boolean isSame(Item one, Item other) {
        return one.version().equals(other.version())
                && one.birth().equals(other.birth())
                && one.content().written() == other.content().written();
    }

    private void add(ParsedRecord parsed) {
        boolean isLife = RecordNames.isLife(parsed.name());
        (isLife ? lives : keys).put(parsed.name(), parsed);
        if (!isLife && !parsed.life().isEmpty()) {
            keysOfLife
                    .computeIfAbsent(parsed.life(), _ -> new LinkedHashSet<>())
                    .add(parsed.name());
        }
    }

    private void remove(String name) {
        lives.remove(name);
        ParsedRecord key = keys.remove(name);
        if (key != null) {
            keysOfLife.computeIfPresent(key.life(), (_, names) -> names.remove(name) && names.isEmpty() ? null : names);
        }
    }

    @Nullable
    ParsedRecord get(String name) {
        return (RecordNames.isLife(name) ? lives : keys).get(name);
    }

    Collection<ParsedRecord> lives() {
        return lives.values();
    }

    /** The names of the keys that are sealed to a life. */
    Set<String> keysOf(String life) {
        return keysOfLife.getOrDefault(life, Set.of());
    }
}
