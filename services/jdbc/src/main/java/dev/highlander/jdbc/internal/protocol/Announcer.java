package dev.highlander.jdbc.internal.protocol;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the grants of one take until their terms are announced (rule 11). Has no threads, no I/O and no clock.
 *
 * <p>An announcement is sent once, and the terms start whatever the reply. It is true whenever the server executes it.
 */
final class Announcer {
    private final TableRules rules;
    private final Supplier<@Nullable String> processes;
    /** The claims whose children die with the announced processes. */
    private final Set<Long> covered = new HashSet<>();
    /** The grants that wait, by their keys. */
    private final SortedMap<String, Action.Grant> waiting = new TreeMap<>();

    private String announced = "";

    Announcer(TableRules rules, Supplier<@Nullable String> processes) {
        this.rules = rules;
        this.processes = processes;
    }

    void claimed(Event.Claim claim) {
        if (claim.isCovered()) {
            covered.add(claim.claim());
        }
    }

    void withdrawn(long claim) {
        covered.remove(claim);
    }

    /** Returns whether the grant has to wait for {@link #done}. */
    boolean delays(String key, Action.Grant grant) {
        String present = covered.contains(grant.claim()) ? processes.get() : null;
        if (present == null) {
            return false;
        }
        announced = present;
        waiting.put(key, grant);
        return true;
    }

    @Nullable
    Request next(String life) {
        if (waiting.isEmpty()) {
            return null;
        }
        SortedMap<String, Long> tokens = new TreeMap<>();
        waiting.forEach((key, grant) -> tokens.put(key, grant.token()));
        return new Request.Announce(life, tokens, announced);
    }

    /** Passes the waiting grants on. {@code release} gets the holds of those that may not start any more. */
    void done(Consumer<Action.Grant> start, LongConsumer release) {
        for (Action.Grant grant : cancel()) {
            if (covered.contains(grant.claim()) && rules.isStillTrue(announced, processes.get())) {
                start.accept(grant);
            } else {
                release.accept(grant.hold());
            }
        }
    }

    /** Removes the waiting grants, and returns them. */
    List<Action.Grant> cancel() {
        List<Action.Grant> all = List.copyOf(waiting.values());
        waiting.clear();
        return all;
    }
}
