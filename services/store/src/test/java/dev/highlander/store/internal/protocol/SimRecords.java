package dev.highlander.store.internal.protocol;

import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The records of a store at one moment. A change makes a new object, so an old one serves as a view or a backup. */
record SimRecords(Map<String, Item> items) {
    static final SimRecords NONE = new SimRecords(Map.of());

    /** The records after a write, and its reply. */
    record Outcome(SimRecords records, Optional<Item> reply) {}

    Item get(String name) {
        return items.get(name);
    }

    SimRecords with(Item item) {
        Map<String, Item> next = new TreeMap<>(items);
        next.put(item.name(), item);
        return new SimRecords(next);
    }

    SimRecords without(String name) {
        Map<String, Item> next = new TreeMap<>(items);
        next.remove(name);
        return new SimRecords(next);
    }

    /** Takes one record, or its absence, from {@code newer}. */
    SimRecords updated(String name, SimRecords newer) {
        return newer.get(name) == null ? without(name) : with(newer.get(name));
    }

    /** Compares and sets. {@code fresh} becomes the version, and the birth of a new record. */
    Outcome after(Action.Write write, String fresh, Set<Mutant> mistakes) {
        Item present = get(write.name());
        boolean repeats = mistakes.contains(Mutant.VERSIONS_REPEAT);
        if (write instanceof Action.Create create && present == null) {
            return put(new Item(write.name(), repeats ? "1" : fresh, repeats ? "1" : fresh, create.content()));
        }
        if (write instanceof Action.Delete delete && isAt(present, delete.old())) {
            return new Outcome(without(write.name()), Optional.empty());
        }
        if (write instanceof Action.Replace replace && matches(present, replace, mistakes)) {
            String birth = present == null ? replace.old().birth() : present.birth();
            return put(new Item(write.name(), birth, repeats ? present.version() + "1" : fresh, replace.content()));
        }
        return new Outcome(this, Optional.empty());
    }

    /** Returns a replacement that can't conflict, unless its record is missing. */
    Action.Write atPresentVersion(Action.Write write) {
        Item present = get(write.name());
        return write instanceof Action.Replace replace && present != null
                ? new Action.Replace(present, replace.content())
                : write;
    }

    private Outcome put(Item item) {
        return new Outcome(with(item), Optional.of(item));
    }

    private static boolean isAt(Item present, Item old) {
        return present != null && present.version().equals(old.version());
    }

    private boolean matches(Item present, Action.Replace replace, Set<Mutant> mistakes) {
        boolean isFence = !replace.content().fact(ParsedRecord.OVER).isEmpty();
        boolean isTake = !replace.content().fact(ParsedRecord.LIFE).isEmpty();
        if (present == null) {
            return mistakes.contains(Mutant.BEAT_CREATES) && RecordNames.isLife(replace.name()) && !isFence;
        }
        return isAt(present, replace.old())
                || (isTake && mistakes.contains(Mutant.TAKE_UNCONDITIONAL))
                || (isTake && mistakes.contains(Mutant.CERTIFIED_TAKE_UNCONDITIONAL) && isCertified(replace.old()))
                || (isFence && mistakes.contains(Mutant.FENCE_UNCONDITIONAL));
    }

    /** Only a certificate lets a node take an announced key whose run is not over. */
    private boolean isCertified(Item key) {
        Item life = get(RecordNames.ofLife(key.content().fact(ParsedRecord.LIFE)));
        return !key.content().fact(ParsedRecord.ANNOUNCEMENT).isEmpty()
                && life != null
                && life.content().fact(ParsedRecord.OVER).isEmpty();
    }

    /** Returns a content in which somebody has changed one fact. */
    static Content edited(Content content, String fact, String value) {
        Map<String, String> facts = new HashMap<>(content.facts());
        facts.put(fact, value);
        return new Content(content.holder(), content.since(), content.written(), content.seconds(), facts);
    }

    /** Tells a node how its view of {@code shown} has become this one. {@code shown} is null for a list. */
    void show(StoreProtocol protocol, long view, SimRecords shown, long now) {
        if (shown == null) {
            protocol.listed(view, items.values().stream().toList(), now);
        } else {
            protocol.changed(
                    view,
                    items.values().stream()
                            .filter(item -> !item.equals(shown.get(item.name())))
                            .toList(),
                    shown.items.keySet().stream()
                            .filter(name -> !items.containsKey(name))
                            .toList(),
                    now);
        }
    }
}
