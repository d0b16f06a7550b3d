package dev.highlander.jdbc.internal.protocol;

import dev.highlander.jdbc.internal.protocol.Reply.TermRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Follows the announced terms of the keys that this node waits for, and frees those whose processes are certified dead (rule 12).
 * Has no threads, no I/O and no clock.
 */
final class Watchlist {
    /** A take comes a moment before its announcement, so a read that finds none is repeated this often. */
    private static final int REREADS = 3;

    private final TableRules rules;
    private final RequestBackoff backoff;
    private final boolean listens;

    private final Map<String, Sought> sought = new HashMap<>();
    /** The keys whose announcements have to be read, now or at {@link #rereadAt}. */
    private final SortedMap<String, Sought> unread = new TreeMap<>();

    private final Set<String> reread = new HashSet<>();
    private long rereadAt = Long.MAX_VALUE;

    /** The announced terms, as tokens by their keys: first by the announced processes, then by the life. */
    private final Map<String, Map<String, SortedMap<String, Long>>> terms = new HashMap<>();

    private Set<String> watched = Set.of();
    private final Set<String> dead = new HashSet<>();

    /** A key that this node waits for. */
    private static final class Sought {
        @Nullable
        String holder;

        @Nullable
        TermRow term;
        /** The reads without an announcement since the key has changed its holder. */
        int misses;
    }

    /** A node that does not listen reads and frees nothing. */
    Watchlist(TableRules rules, RequestBackoff backoff, boolean listens) {
        this.rules = rules;
        this.backoff = backoff;
        this.listens = listens;
    }

    /** Asks for the announcement of a key. {@code holder} is null if the key is changing hands. */
    void seek(String key, @Nullable String holder) {
        if (listens) {
            Sought one = sought.computeIfAbsent(key, _ -> new Sought());
            if (holder == null || !holder.equals(one.holder)) {
                one.misses = 0;
            }
            one.holder = holder;
            unread.put(key, one);
        }
    }

    /** The announced term of a key is over. */
    void ended(String key) {
        Sought one = sought.get(key);
        if (one == null || one.term == null) {
            return;
        }
        TermRow term = one.term;
        one.term = null;
        terms.computeIfPresent(term.processes(), (_, lives) -> {
            lives.computeIfPresent(term.life(), (_, tokens) -> {
                tokens.remove(key);
                return tokens.isEmpty() ? null : tokens;
            });
            return lives.isEmpty() ? null : lives;
        });
    }

    /** This node no longer waits for a key. */
    void forget(String key) {
        ended(key);
        sought.remove(key);
        unread.remove(key);
        reread.remove(key);
    }

    void read(List<String> keys, Map<String, TermRow> rows, long now) {
        for (String key : keys) {
            Sought one = unread.remove(key);
            if (one == null) {
                continue;
            }
            ended(key);
            TermRow term = rows.get(key);
            if (term != null) {
                one.term = term;
                one.misses = 0;
                terms.computeIfAbsent(term.processes(), _ -> new TreeMap<>())
                        .computeIfAbsent(term.life(), _ -> new TreeMap<>())
                        .put(key, term.token());
            } else if (one.misses < REREADS) {
                reread.add(key);
                rereadAt = Math.min(rereadAt, now + rules.rereadPause(one.misses++));
            }
        }
    }

    /** Returns whether a known term has died with these processes. */
    boolean certified(String processes) {
        return terms.containsKey(processes) && dead.add(processes);
    }

    /** Returns the processes to watch, if they have changed since the last call. */
    Optional<Set<String>> newlyWatched() {
        if (watched.equals(terms.keySet())) {
            return Optional.empty();
        }
        watched = Set.copyOf(terms.keySet());
        dead.retainAll(watched);
        return Optional.of(watched);
    }

    @Nullable
    Request nextFree(long now) {
        for (String processes : dead) {
            for (var life : terms.getOrDefault(processes, Map.of()).entrySet()) {
                SortedMap<String, Long> tokens = backoff.batch(Request.Free.class, life.getValue(), now);
                if (!tokens.isEmpty()) {
                    return new Request.Free(life.getKey(), tokens);
                }
            }
        }
        return null;
    }

    @Nullable
    Request nextRead(long now) {
        if (now >= rereadAt) {
            rereadAt = Long.MAX_VALUE;
            reread.forEach(key -> unread.put(key, sought.get(key)));
            reread.clear();
        }
        if (unread.isEmpty() || !backoff.allow(Request.ReadTerms.class, now)) {
            return null;
        }
        return new Request.ReadTerms(unread.keySet().stream()
                .limit(rules.batch(Request.ReadTerms.class))
                .toList());
    }

    long rereadAt() {
        return rereadAt;
    }
}
