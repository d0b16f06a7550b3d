package dev.highlander.store.internal.protocol;

import dev.highlander.lock.Loss;
import dev.highlander.spi.Moment;
import dev.highlander.store.internal.protocol.Contest.Tenure;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node keeps, takes back or loses each key that it holds in a store, such as Kubernetes, Redis or MongoDB.
 *
 * <p>Any record of a store can vanish or change: an operator deletes a Lease, or Redis fails over. Another node may then take the key, so a
 * holder must not go on merely because its heartbeats succeed. It goes on only while its {@link View}, its copy of the store, shows two
 * records: its <em>life</em>, which each heartbeat rewrites, and the key with that life and the hold's token. A key counts only if it is
 * <em>sealed</em>, which means that a hash in it matches its content. A new or edited record is unsealed, and other nodes take it only
 * after it has stayed unchanged for 1.25 leases.
 *
 * <p>With the default lease of 10 s, suppose that the view shows a heartbeat that was sent at 0 s. Unless the hold is extended, the
 * claimant begins to stop the child at 6 s, and the child is dead by 10 s. At 1 s, somebody deletes the key's record. A standby creates it
 * anew, but can't take it before 13.5 s. The holder need not wait, because no other term can have begun while its hold is trusted. So it
 * writes the key again, which is the <em>take-back</em>. If its view shows the key before 6 s, the child goes on with the same token.
 * Otherwise the hold is lost.
 *
 * <p>If the life's record vanishes, other nodes create an unsealed stand-in for it, and wait in the same way. Meanwhile the holder begins a
 * new life, and takes its keys back under that one.
 *
 * <p>These invariants hold. The rules are numbered as in {@code proof/spec/record.md}.
 *
 * <ul>
 *   <li>Only a view extends a hold, to a lease after the sending of the heartbeat that it shows. The reply to a write never does, because
 *       it says nothing about the other record (rule 3).
 *   <li>A failed request ends no hold and extends none. So in an outage, the child goes on until its stop is due. If no view confirms the
 *       life for a whole lease, as in a freeze, all holds are lost, whatever a later view shows (rule 4).
 *   <li>A hold is taken back only if its life has vanished, or if its key is missing, newly created, or still names an earlier life of this
 *       hold. An edited key, another term, or a life that another node has marked as over loses the hold at once. So does any missing
 *       record with {@code stop-on-outage}, or if the key is shared with another library's leader election (rule 12).
 *   <li>A take-back replaces exactly the version in the view. So it fails if another node has taken the key, however late it arrives (rule
 *       13).
 *   <li>A lost hold is never extended again. Until it is released, this node marks none of the hold's lives as over. The key may still
 *       name one, and other nodes would then take it at once (rules 4 and 14).
 * </ul>
 *
 * <p>This class is not final, so that tests can drop each rule.
 */
class Holds {
    private final StoreRules rules;
    private final View view;
    private final WriteFactory writes;
    private final StepActions actions;
    /** The holds that are not released, including lost ones. */
    private final Map<Long, Tenure> all = new TreeMap<>();

    Holds(StoreRules rules, View view, WriteFactory writes, StepActions actions) {
        this.rules = rules;
        this.view = view;
        this.writes = writes;
        this.actions = actions;
    }

    void add(Tenure held, Life life) {
        all.put(held.id, held);
        held.lives.add(life.name);
    }

    @Nullable
    Tenure remove(long hold) {
        return all.remove(hold);
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    boolean isTakingBack() {
        return all.values().stream().anyMatch(held -> held.isMissing && !held.isLost);
    }

    /**
     * Whether an unreleased hold depends on this life: its key names the life, or will name it when a late write arrives. Its child may
     * still run, so the life must not be marked as over (rule 14).
     */
    boolean restOn(Life life) {
        return all.values().stream().anyMatch(held -> held.lives.contains(life.name));
    }

    void loseAll(Loss why) {
        all.values().forEach(held -> lose(held, why));
    }

    private void lose(Tenure held, Loss why) {
        if (!held.isLost) {
            held.isLost = true;
            actions.add(new Action.Lose(held.id, why));
        }
    }

    /** Notes that a request has failed on which all holds depend, such as a heartbeat. The holds keep their deadlines. */
    void interruptAll() {
        all.values().forEach(this::interrupt);
    }

    private void interrupt(Tenure held) {
        if (!held.isLost && !held.isInterrupted) {
            held.isInterrupted = true;
            actions.hurry(true);
            actions.add(new Action.Interrupt(held.id));
        }
    }

    /** Notes that the record of this node's life has vanished. Each hold must be taken back under a new life, or is lost. */
    void missAll(Moment now) {
        all.values().forEach(held -> miss(held, now));
    }

    /**
     * Marks a hold for a take-back, or loses it if none is allowed. A key that is shared with another library's leader election is never
     * taken back, because that library takes a missing key without a wait.
     */
    private void miss(Tenure held, Moment now) {
        if (rules.stopsOnOutage() || held.contest.isShared || !isInTime(held, now)) {
            lose(held, Loss.REVOKED);
        } else {
            held.isMissing = true;
            interrupt(held);
        }
    }

    /**
     * Loses each hold whose key is still missing when the stop of its child has to begin. While an interrupted hold can still be saved,
     * failed requests are repeated sooner.
     */
    void expire(Moment now) {
        boolean canSaveAny = false;
        for (Tenure held : all.values()) {
            if (held.isInterrupted && !held.isLost && isInTime(held, now)) {
                canSaveAny = true;
            } else if (held.isMissing) {
                lose(held, Loss.EXPIRED);
            }
        }
        actions.hurry(canSaveAny);
    }

    /** Whether the child's stop is not yet due. It is due 0.6 leases after the heartbeat on which the hold's trust rests. */
    boolean isInTime(Tenure held, Moment now) {
        return !actions.hasCome(rules.stopsAt(held.from, now), now.at());
    }

    /** Extends each hold that the view shows, and takes back or loses the others. The view must show {@code life} as alive. */
    void check(Life life, Moment now) {
        for (Tenure held : all.values()) {
            if (held.isLost) {
                continue;
            }
            ParsedRecord key = view.get(held.contest.name);
            if (shows(key, held, life)) {
                extend(held, key, life, now);
            } else if (key == null || mayReplace(key, held)) {
                miss(held, now);
                if (!held.isLost && actions.mayWriteInBatch(held.contest.name, key, now.at())) {
                    actions.writeInBatch(takeBack(held, key, life, now), key);
                }
            } else {
                lose(held, Loss.REVOKED);
            }
        }
    }

    /** Whether the key is sealed, and names this life and the hold's token. {@link ParsedRecord#life} is empty for an unsealed key. */
    boolean shows(@Nullable ParsedRecord key, Tenure held, Life life) {
        return key != null && key.life().equals(life.name) && key.token() == held.token;
    }

    /**
     * Whether a take-back may replace this version of the key: it is newly created, or has the hold's token and a life that the hold was
     * written to. Anything else is an edit or a later term.
     */
    boolean mayReplace(ParsedRecord key, Tenure held) {
        return key.isNew() || (key.token() == held.token && held.lives.contains(key.life()));
    }

    /**
     * Returns the next write of a take-back. A missing key takes two writes: it is created unsealed, and then replaced at the version that
     * the view shows. A creation names no version, so it could arrive after another node's term has begun and its record was deleted too.
     * If it were sealed, it would hide that term.
     */
    Action.Write takeBack(Tenure held, @Nullable ParsedRecord key, Life life, Moment now) {
        if (key == null) {
            return writes.newKey(held.contest, now);
        }
        held.lives.add(life.name);
        return writes.takeBack(key, held.taken, life, now);
    }

    private void extend(Tenure held, @Nullable ParsedRecord key, Life life, Moment now) {
        if (held.isMissing) {
            // The take-back has succeeded. Writes for earlier lives name older versions, so none can succeed any more.
            held.isMissing = false;
            held.lives.removeIf(name -> !name.equals(life.name));
        }
        Moment from = trustFrom(held.contest, key, life, now);
        if (from != null && from.at() > held.from.at()) {
            held.from = from;
            held.isInterrupted = false;
            actions.add(new Action.Extend(held.id, from));
        }
        if (held.contest.isShared && key != null) {
            renew(key, now);
        }
    }

    /**
     * Returns the moment from which the view lets a hold be trusted for a lease, or null if the view proves nothing. That is the sending of
     * the latest heartbeat. Another library's leader election ignores lives and watches only the key. So the holder also renews a shared
     * key, and trusts the older of the two writes.
     */
    @Nullable
    Moment trustFrom(Contest contest, @Nullable ParsedRecord key, Life life, Moment now) {
        Moment beat = showsLatestHeartbeat(life) ? life.confirmed : null;
        if (!contest.isShared || beat == null || key == null) {
            return beat;
        }
        Moment renewed = writes.sent(key);
        return renewed == null ? null : renewed.at() < beat.at() ? rules.trustFrom(renewed, now) : beat;
    }

    /**
     * Whether the view shows the latest heartbeat that any view has confirmed. After a failover, a new view may come from the former
     * primary and be older. Its keys then say nothing about the time of that heartbeat, so it must extend no hold (rule 3).
     */
    boolean showsLatestHeartbeat(Life life) {
        ParsedRecord shown = view.get(life.name);
        return shown != null && shown.content().written() == life.confirmedWrite;
    }

    /** Rewrites a shared key once per heartbeat interval. The hold depends on this write, so it does not queue behind others. */
    private void renew(ParsedRecord key, Moment now) {
        Moment renewed = writes.sent(key);
        long due = renewed == null ? 0 : renewed.at() + rules.lease().heartbeat();
        if (actions.hasCome(due, now.at()) && actions.mayRepeat(key.name(), key, now.at())) {
            actions.write(writes.renewal(key, now), key);
        }
    }
}
