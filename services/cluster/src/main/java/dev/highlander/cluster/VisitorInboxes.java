package dev.highlander.cluster;

import dev.highlander.cluster.StatusFormat.Visit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Buffers the texts of members for <em>visitors</em>, which are programs that are not members. Each visitor gets them when it
 * asks again. This class has no threads, no I/O and no clock.
 */
final class VisitorInboxes {
    /** A visitor that has not asked for this long is forgotten, as soon as any visitor asks. */
    static final long TIMEOUT_NANOS = 10_000_000_000L;

    private static final int MAX_VISITORS = 100;
    private static final int MAX_TEXTS = 1000;

    /** A visitor, with the texts that have arrived since its last question at {@code askedAt}. */
    private record Visitor(String namespace, long askedAt, List<String> texts) {}

    private final Map<UUID, Visitor> visitors = new HashMap<>();

    /**
     * Returns the texts since the last visit of this visitor. The first visit returns none. If there are too many visitors, a new one is
     * not remembered, so it never gets any.
     */
    List<String> visited(Visit visit, long now) {
        visitors.values().removeIf(each -> now - each.askedAt >= TIMEOUT_NANOS);
        if (visitors.size() >= MAX_VISITORS && !visitors.containsKey(visit.visitor())) {
            return List.of();
        }
        Visitor before = visitors.put(visit.visitor(), new Visitor(visit.namespace(), now, new ArrayList<>()));
        return before == null ? List.of() : before.texts;
    }

    /** Keeps a text that a member of {@code namespace} has sent. VisitorInboxes with too many texts miss it. */
    void heard(String namespace, String text) {
        visitors.values().stream()
                .filter(each -> each.namespace.equals(namespace) && each.texts.size() < MAX_TEXTS)
                .forEach(each -> each.texts.add(text));
    }
}
