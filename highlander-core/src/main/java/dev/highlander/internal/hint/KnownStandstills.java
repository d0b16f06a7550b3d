package dev.highlander.internal.hint;

import dev.highlander.Standstill;
import dev.highlander.Standstill.Kind;
import dev.highlander.lock.Key;
import dev.highlander.lock.Node;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The standstills that this node knows of and must obey. Any thread may read them; only one thread changes them. */
public final class KnownStandstills {
    private final Node node;
    private final Map<String, Standstill> known = new ConcurrentHashMap<>(); // by id

    KnownStandstills(Node node) {
        this.node = node;
    }

    /**
     * Whether this node is called {@code name}. A node without a name of its own also goes by the name of its machine.
     */
    boolean isHere(String name) {
        return name.equals(node.name()) || name.equals(node.lastingName());
    }

    /** Returns the standstill that keeps this node from having {@code key}, if there is one. */
    public Optional<Standstill> of(Key key) {
        if (known.isEmpty()) {
            return Optional.empty(); // the usual case, and this is called for each key
        }
        return known.values().stream()
                .filter(each -> each.kind() == Kind.NODE)
                .findAny()
                .or(() -> Optional.ofNullable(known.get(MoveMessage.idOf(Kind.KEY, key.toString()))));
    }

    public Collection<Standstill> all() {
        return known.values();
    }

    /** Adds a standstill. Returns whether it is new and concerns this node. */
    boolean begin(Standstill what) {
        return (what.kind() == Kind.KEY || isHere(what.name())) && known.put(MoveMessage.idOf(what), what) == null;
    }

    /** Removes a standstill and returns it; null if it was not known. */
    @Nullable
    Standstill end(String id) {
        return known.remove(id);
    }

    /** Replaces the lasting standstills with those that the lock service has stored. Returns the new ones. */
    List<Standstill> recall(Collection<Standstill> remembered) {
        List<Standstill> begun = remembered.stream().filter(this::begin).toList();
        known.values().removeIf(each -> each.lasting() && !remembered.contains(each));
        return begun;
    }
}
