package dev.highlander.store.internal.protocol;

import dev.highlander.spi.Moment;
import dev.highlander.store.internal.protocol.Contest.Tenure;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules for keys: take, grant and release. Only a view grants a hold; a reply never does.
 *
 * <p>This class is not final, so that tests can drop each rule.
 */
class Keys {
    /** Another elector's own lease is obeyed up to this length. */
    private static final long MAX_FOREIGN_SECONDS = 86_400;

    final Holds holds;

    private final StoreRules rules;
    private final String namespace;
    private final View view;
    private final WriteFactory writes;
    private final StepActions actions;
    private final Deaths deaths;

    /** In an order that differs by node, so that nodes seldom race for the same key. */
    private final Map<String, Contest> contests;

    private final Map<Long, Contest> byClaim = new HashMap<>();
    private long lastHold;

    Keys(StoreRules rules, Identity identity, View view, WriteFactory writes, StepActions actions, Deaths deaths) {
        this(rules, identity, view, writes, actions, deaths, new Holds(rules, view, writes, actions));
    }

    Keys(
            StoreRules rules,
            Identity identity,
            View view,
            WriteFactory writes,
            StepActions actions,
            Deaths deaths,
            Holds holds) {
        this.holds = holds;
        this.namespace = identity.namespace().name();
        this.rules = rules;
        this.view = view;
        this.writes = writes;
        this.actions = actions;
        this.deaths = deaths;
        int salt = 2 * identity.node().hashCode() * 0x9E3779B9 + 1;
        this.contests = new TreeMap<>(
                Comparator.comparingInt((String name) -> name.hashCode() * salt).thenComparing(name -> name));
    }

    void claim(long claim, String name, String key, boolean isShared) {
        Contest contest = contests.computeIfAbsent(name, _ -> new Contest(name, key, isShared));
        contest.claims.add(claim);
        byClaim.put(claim, contest);
    }

    void withdraw(long claim) {
        deaths.withdraw(claim);
        Contest contest = byClaim.remove(claim);
        if (contest != null) {
            contest.claims.remove(claim);
        }
    }

    void withdrawAll() {
        List.copyOf(byClaim.keySet()).forEach(this::withdraw);
    }

    /** The child of this hold is down, or was never started. */
    void released(long hold, boolean neverRan, long now) {
        Tenure held = holds.remove(hold);
        if (held != null) {
            Contest contest = held.contest;
            contest.held = null;
            contest.ended = held.token;
            contest.notStarted = neverRan ? held.token : 0;
            contest.leftUntil = now + rules.turn();
            if (contest.claims.remove(held.claim)) {
                contest.claims.add(held.claim);
            }
        }
    }

    boolean wantsAnyOf(String life) {
        return view.keysOf(life).stream().anyMatch(contests::containsKey);
    }

    /** Grants the keys that this life has taken, and takes those that it may. */
    void pursue(Life life, Moment now) {
        Set<String> announcements = new HashSet<>();
        // Batches of other nodes' keys would hold up the take-backs, and those nodes create them anyway.
        boolean mayCreate = rules.batchSize() == 1 || !holds.isTakingBack();
        for (Contest contest : contests.values()) {
            if (contest.held != null || contest.claims.isEmpty()) {
                continue;
            }
            ParsedRecord key = view.get(contest.name);
            if (key == null) {
                if (mayCreate && actions.mayWriteInBatch(contest.name, null, now.at())) {
                    actions.writeInBatch(writes.newKey(contest, now), null);
                }
            } else if (key.life().equals(life.name)) {
                grant(contest, key, life, now);
            } else {
                announcements.add(deaths.announced(key));
                if (mayTake(contest, key, now)
                        && actions.hasCome(contest.leftUntil, now.at())
                        && actions.mayWrite(contest.name, key, now.at())) {
                    take(contest, key, life, now);
                }
            }
        }
        deaths.watch(announcements);
    }

    private void grant(Contest contest, ParsedRecord key, Life life, Moment now) {
        Moment from = holds.trustFrom(contest, key, life, now);
        if (from == null || !isGrantable(contest, key)) {
            return;
        }
        Tenure held = new Tenure(++lastHold, contest, key, from);
        contest.held = held;
        contest.firstTaken = 0;
        contest.lastGranted = key.token();
        contest.wasUnsealed = false;
        holds.add(held, life);
        OptionalLong previous = key.previous() == 0 ? OptionalLong.empty() : OptionalLong.of(key.previous());
        actions.add(new Action.Grant(held.claim, held.id, held.token, previous, contest.ended, from));
    }

    private boolean isGrantable(Contest contest, ParsedRecord key) {
        return !contest.claims.isEmpty()
                && isUnused(contest, key)
                && deaths.isAnnouncedFor(contest.claims.element(), key);
    }

    /** A token that was released or lost never runs again. */
    boolean isUnused(Contest contest, ParsedRecord key) {
        return contest.firstTaken > 0 && key.token() >= contest.firstTaken;
    }

    /** Whether the view proves that all earlier children of the key are down. A missing record proves nothing. */
    boolean mayTake(Contest contest, ParsedRecord key, Moment now) {
        if (deaths.hasEnded(key)) {
            return true;
        }
        if (!key.isSealed()) {
            return standsStill(contest, key, now.at());
        }
        if (key.life().isEmpty()) {
            return true;
        }
        ParsedRecord holder = view.get(key.life());
        if (holder == null && actions.mayWrite(key.life(), null, now.at())) {
            actions.write(writes.standIn(key, now), null);
        }
        return holder != null && holder.isOver();
    }

    private boolean standsStill(Contest contest, ParsedRecord key, long now) {
        long foreign = contest.isShared ? Math.min(key.content().seconds(), MAX_FOREIGN_SECONDS) * 1_000_000_000L : 0;
        long until = Math.max(key.seenAt() + rules.stillAfter(foreign), view.leases.stillAt(key, usersOf(contest)));
        // An elector that releases the key writes an empty holder and a duration of one second.
        if (foreign > 0
                && foreign < rules.lease().settle()
                && !key.content().holder().isEmpty()) {
            actions.add(new Action.ShortLease(contest.key, key.content().seconds()));
        }
        if (!contest.wasUnsealed && until > now) {
            contest.wasUnsealed = true;
            actions.add(new Action.Unsealed(contest.key, until));
        }
        return actions.hasCome(until, now);
    }

    /** The namespaces whose nodes may have held a key. */
    Predicate<String> usersOf(Contest contest) {
        return other -> contest.isShared || contest.isNumeric || other.equals(namespace);
    }

    private void take(Contest contest, ParsedRecord key, Life life, Moment now) {
        long token = rules.nextToken(key.token(), Math.max(contest.lastGranted, contest.firstTaken), now);
        long previous = !key.isSealed() ? 0 : key.life().isEmpty() ? key.previous() : key.token();
        contest.firstTaken = contest.firstTaken == 0 ? token : contest.firstTaken;
        contest.takenVersion = key.item().version();
        contest.ended = provesEnd(key) ? key.token() : contest.ended;
        String announcement = deaths.announcement(contest.claims.element());
        actions.write(writes.take(key, contest, life, token, previous, announcement, now), key);
    }

    /** Only its holder frees a key. A life that is over proves less, because a run that has reserved its key outlasts the life. */
    boolean provesEnd(ParsedRecord key) {
        return deaths.hasEnded(key) || (key.isSealed() && key.life().isEmpty());
    }

    /** Frees the keys that the view shows as this life's, and that it does not use. That covers takes whose reply was lost. */
    void release(Life life, Moment now) {
        for (String name : view.keysOf(life.name)) {
            Contest contest = contests.get(name);
            ParsedRecord key = Objects.requireNonNull(view.get(name));
            if (mayRelease(contest, key, life, now) && actions.mayWrite(name, key, now.at())) {
                boolean neverRan = contest != null && (isUnused(contest, key) || key.token() == contest.notStarted);
                if (contest != null) {
                    // The write may be carried out at any later time, so this token must never be granted.
                    contest.lastGranted = Math.max(contest.lastGranted, key.token());
                    contest.firstTaken = 0;
                    contest.notStarted = neverRan ? key.token() : contest.notStarted;
                }
                actions.write(writes.release(key, neverRan ? key.previous() : key.token(), now), key);
            }
        }
    }

    boolean mayRelease(@Nullable Contest contest, ParsedRecord key, Life life, Moment now) {
        return contest == null
                || (contest.held == null
                        && (!isGrantable(contest, key) || holds.trustFrom(contest, key, life, now) == null));
    }

    /** Whether the view may soon show a take. This turns false when that take would be repeated. */
    boolean awaitsTake(Moment now) {
        return contests.values().stream()
                .anyMatch(contest ->
                        isTakeUnseen(contest) && !actions.mayRepeat(contest.name, view.get(contest.name), now.at()));
    }

    private boolean isTakeUnseen(Contest contest) {
        ParsedRecord key = view.get(contest.name);
        return key != null && key.item().version().equals(contest.takenVersion);
    }

    /** Forgets the keys that this node neither wants nor has. */
    void tidy(Life life) {
        contests.values()
                .removeIf(contest -> contest.held == null
                        && contest.claims.isEmpty()
                        && !actions.isWriting(contest.name)
                        && !isTakeUnseen(contest)
                        && !view.keysOf(life.name).contains(contest.name));
    }
}
