package dev.highlander.store.internal.session;

import dev.highlander.store.internal.protocol.RecordNames;
import dev.highlander.store.spi.Item;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Gives the entry of each key an identity for the fence: its {@linkplain Item#birth birth}, which no other deployment has, and the server's
 * process if a copy of the server would have that birth too. The latest former identities stay, because a holder can die together with the
 * store's data. Only the keys that are in the store or are claimed have any.
 *
 * <p>Any thread may call {@link #identitiesOf}. The other methods need the session's work thread.
 */
final class KeyEntries {
    static final int MAX_IDENTITIES = 4;

    /** @param birth empty once the store has lost the entry */
    private record Known(String birth, List<String> identities) {}

    private final Map<String, Known> byName = new ConcurrentHashMap<>();
    private final Map<Long, String> claimed = new HashMap<>();
    private String process = "";

    /** The present one comes last. */
    List<String> identitiesOf(String name) {
        Known known = byName.get(name);
        return known == null ? List.of() : known.identities;
    }

    void claim(long claim, String name) {
        claimed.put(claim, name);
    }

    void withdraw(long claim) {
        String name = claimed.remove(claim);
        Known known = name == null ? null : byName.get(name);
        if (name != null && known != null && known.birth.isEmpty()) {
            lose(List.of(name));
        }
    }

    void listed(List<Item> all, String ofServer) {
        Set<String> missing = new HashSet<>(byName.keySet());
        all.forEach(item -> missing.remove(item.name()));
        changed(all, List.copyOf(missing), ofServer);
    }

    /** @param ofServer empty if the server's process does not count, or is unknown for the moment */
    void changed(List<Item> items, List<String> deleted, String ofServer) {
        lose(deleted);
        if (!ofServer.isEmpty() && !ofServer.equals(process)) {
            process = ofServer;
            byName.forEach((name, known) -> note(name, known.birth));
        }
        for (Item item : items) {
            if (!RecordNames.isLife(item.name())) {
                note(item.name(), item.birth());
            }
        }
    }

    private void lose(List<String> names) {
        Set<String> wanted = names.isEmpty() ? Set.of() : Set.copyOf(claimed.values());
        for (String name : names) {
            byName.computeIfPresent(name, (_, known) -> wanted.contains(name) ? new Known("", known.identities) : null);
        }
    }

    private void note(String name, String birth) {
        if (birth.isEmpty()) {
            return;
        }
        String identity = birth + " " + process;
        List<String> former = identitiesOf(name).stream()
                .filter(each -> !each.equals(identity))
                .toList();
        Stream<String> kept = former.stream().skip(Math.max(0, former.size() + 1 - MAX_IDENTITIES));
        byName.put(
                name, new Known(birth, Stream.concat(kept, Stream.of(identity)).toList()));
    }
}
