package dev.highlander.store.internal.protocol;

import dev.highlander.lock.Loss;
import dev.highlander.spi.Moment;
import dev.highlander.store.spi.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which keys one node holds, in a store that can compare and set a record. Events and the time go in, actions come out. Call
 * {@link #step} after events, and at {@link #wakeAt}. The rules are in {@code proof/spec/record.md}.
 *
 * <p>This class has the rules for lives and views, {@link Keys} and {@link Holds} have those for keys, and {@link Deaths} those for
 * certificates. It is not final, so that tests can drop each rule.
 */
public class StoreProtocol {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long DAY_MICROS = 86_400_000_000L;

    private final StoreRules rules;
    private final Identity identity;
    private final Supplier<String> ids;
    private final View view;
    private final WriteFactory writes;
    private final StepActions actions;
    private final Deaths deaths;
    private final Keys keys;
    private final Holds holds;
    private final Mailbox peerMailbox = new Mailbox();

    /** Events of an earlier view may still arrive, and would mix old keys with new heartbeats. So each names its view. */
    private long viewNumber;

    private long followAt;
    private long followedAt;
    private boolean isListing;
    private boolean hasListed;

    private @Nullable Life life;
    /** Lives that have ended, and are not yet marked as over. */
    private final List<Life> ended = new ArrayList<>();

    private long createAt;
    private long deleteAt = Long.MIN_VALUE;
    private boolean needsRoom;
    private boolean mayTake = true;
    private boolean isReady;
    private boolean isClosing;
    private boolean failedWhileClosing;

    /** {@code ids} makes a random id for each life. */
    public StoreProtocol(StoreRules rules, Identity identity, Supplier<String> ids) {
        this(rules, identity, ids, Keys::new, Deaths::new);
    }

    StoreProtocol(
            StoreRules rules,
            Identity identity,
            Supplier<String> ids,
            KeyRules keyRules,
            Function<StepActions, Deaths> deathRules) {
        this.rules = rules;
        this.identity = identity;
        this.ids = ids;
        this.view = new View(rules);
        this.writes = new WriteFactory(rules, identity);
        this.actions = new StepActions(rules);
        this.deaths = deathRules.apply(actions);
        this.keys = keyRules.of(rules, identity, view, writes, actions, deaths);
        this.holds = keys.holds;
    }

    interface KeyRules {
        Keys of(
                StoreRules rules,
                Identity identity,
                View view,
                WriteFactory writes,
                StepActions actions,
                Deaths deaths);
    }

    // Events of this node.

    /** {@code name} is the name of the key's record. */
    public void claim(long claim, String name, String key, boolean isShared, boolean diesWithProcess) {
        deaths.claim(claim, diesWithProcess);
        keys.claim(claim, name, key, isShared);
    }

    public void withdraw(long claim) {
        keys.withdraw(claim);
    }

    /** The child of this hold is down. {@code neverRan} is true only if it was never started. */
    public void release(long hold, boolean neverRan, long now) {
        keys.released(hold, neverRan, now);
        failedWhileClosing = false;
    }

    /** Names the processes that would run a child of this node now. Empty if other nodes can't watch them. */
    public void announce(String announcement) {
        deaths.announce(announcement);
    }

    /** All processes of a watched announcement are certainly dead. */
    public void certified(String announcement) {
        deaths.certified(announcement);
    }

    public void say(String text) {
        peerMailbox.say(text);
    }

    /** A node that does not know the notes yet takes no key. It keeps those that it holds. */
    public void allowTakes(boolean allowed) {
        mayTake = allowed;
    }

    /** Withdraws all claims. The life ends when its last hold is released. */
    public void close() {
        isClosing = true;
        keys.withdrawAll();
    }

    // Events of the store.

    public void listed(long number, List<Item> items, long now) {
        if (number == viewNumber) {
            view.all(items, now);
            hear(items);
            isListing = false;
            hasListed = true;
            if (life != null) {
                // A list that began before the creation may lack the life, although it exists.
                life.isListed = life.existedAtListRequest;
            }
        }
    }

    public void changed(long number, List<Item> items, List<String> deleted, long now) {
        if (number == viewNumber && !isListing) {
            view.changed(items, deleted, now);
            hear(items);
        }
    }

    /** Texts that were there before this node's first list are not meant for it. */
    private void hear(List<Item> items) {
        for (Item item : items) {
            if (item.content()
                    .fact(ParsedRecord.NAMESPACE)
                    .equals(identity.namespace().name())) {
                List<String> texts =
                        peerMailbox.hear(item.name(), item.content().fact(ParsedRecord.SAID));
                texts.stream().filter(_ -> hasListed).forEach(text -> actions.add(new Action.Told(text)));
            }
        }
        peerMailbox.forgetLives(name -> view.get(name) == null);
    }

    /** The store no longer reports changes. A view that has worked is followed again at once. */
    public void viewEnded(long number, long now) {
        if (number == viewNumber) {
            if (isListing) {
                holds.interruptAll();
            }
            followAt = isListing
                    ? now + actions.timeout()
                    : Math.min(followAt, Math.max(now, followedAt + actions.timeout()));
            failedWhileClosing |= isClosing && isListing;
            isListing = false;
        }
    }

    /**
     * Answers a write. {@code result} is empty for a conflict, a deletion, and a write of a batch. A reply extends no hold (rule 3),
     * because it does not say whether somebody has deleted or edited a key meanwhile.
     */
    public void replied(Action.Write write, Optional<Item> result, long now) {
        actions.replied(write.name(), now);
        Life present = life;
        if (present != null && present.name.equals(write.name())) {
            if (result.isPresent()) {
                present.latest = result.get();
                present.showsBy = Math.min(present.showsBy, now + actions.timeout());
                peerMailbox.written();
            } else {
                notWritten(present, actions.timeout(), now);
            }
        } else {
            endedReplied(write, result);
        }
    }

    private void endedReplied(Action.Write write, Optional<Item> result) {
        for (Life old : List.copyOf(ended)) {
            if (!old.name.equals(write.name())) {
                continue;
            }
            if (write instanceof Action.Delete
                    || result.filter(item -> rules.read(item, 0).isOver()).isPresent()) {
                ended.remove(old);
            } else {
                old.latest = result.orElse(old.latest);
                failedWhileClosing |= isClosing && result.isEmpty();
            }
        }
    }

    /** Answers a write whose outcome is unknown. {@code pause} is the time for which the store wants no more requests. */
    public void failed(Action.Write write, long pause, long now) {
        actions.failed(write.name(), now);
        actions.pause(now + Math.max(actions.timeout(), pause));
        failedWhileClosing |= isClosing;
        Life present = life;
        if (present != null && present.name.equals(write.name())) {
            holds.interruptAll();
            notWritten(present, pause > 0 ? rules.timeout() : actions.timeout(), now);
        }
    }

    /** Says that the store has refused a write. Call this before {@link #failed}. */
    public void refused(Action.Write write, long now) {
        if (write instanceof Action.Delete) {
            deleteAt = now + rules.lease().nanos(); // or deletions that always fail would crowd out takes
        }
        needsRoom |= write instanceof Action.Create && isOwnLife(write.name()) && !identity.isVisitor();
    }

    /** A creation without a reply is never repeated under the same id, because its birth would be unknown. */
    private void notWritten(Life present, long wait, long now) {
        if (present.latest == null) {
            life = null;
            createAt = now + wait;
        } else {
            present.beatAt = Math.min(present.beatAt, now + wait);
            present.textsAt = present.beatAt;
            followAt = Math.min(followAt, Math.max(now, followedAt + wait));
        }
    }

    // Decisions.

    /** Ends what has expired before it extends or takes anything, because the process may have been frozen since the last step. */
    public List<Action> step(Moment now) {
        actions.beginStep(now.at());
        holds.expire(now);
        Life present = life;
        if (present != null && present.latest != null) {
            check(present, now);
        }
        present = life;
        isReady = present != null && isFresh(present, now);
        if (present == null) {
            begin(now);
        } else if (present.latest != null) {
            act(present, present.latest, now);
        }
        markEnded(now);
        follow(now.at());
        return actions.endStep();
    }

    private void follow(long now) {
        Life present = life;
        long due = present == null ? followAt : Math.min(followAt, present.showsBy); // a watch can fall silent
        if (!isListing && !isFinished() && actions.hasCome(due, now)) {
            isListing = true;
            followAt = NEVER;
            followedAt = now;
            if (present != null) {
                present.showsBy = NEVER;
                present.existedAtListRequest = present.latest != null;
            }
            actions.add(new Action.Follow(++viewNumber));
        }
    }

    /**
     * Rule 1: each life has a new id, so a late write of an earlier life can never pass for one of its own. It begins only while the view
     * works, because nothing else could confirm it.
     */
    private void begin(Moment now) {
        if (hasListed && !isListing && followAt == NEVER && needsLife() && actions.hasCome(createAt, now.at())) {
            Life next = new Life(ids.get(), now);
            next.beatAt = now.at() + rules.lease().heartbeat();
            life = next;
            actions.beginLife();
            actions.write(writes.newLife(next, now), null);
            if (needsRoom) { // spent lives may fill a quota
                needsRoom = false;
                tendOthers(next, now);
            }
        }
    }

    /** A node that closes still takes its keys back, because their children may need long for an orderly stop. */
    private boolean needsLife() {
        return !isClosing || actions.isInAHurry();
    }

    /** Ends the life, or extends its holds by the latest heartbeat in the view. */
    private void check(Life present, Moment now) {
        ParsedRecord parsed = view.get(present.name);
        if (hasExpired(present, now)) {
            holds.loseAll(Loss.EXPIRED);
            end(present, now);
        } else if (parsed != null && isAlive(present, parsed)) {
            confirm(present, parsed, now);
            holds.check(present, now);
        } else if (parsed != null && parsed.isOver()) {
            // Any node may take the keys of this life now, so none is taken back.
            holds.loseAll(Loss.REVOKED);
            end(present, now);
        } else if (parsed != null || present.confirmed != null || present.isListed) {
            // Rule 12: the record is lost. Others must wait for a stand-in, which leaves time to take the keys back in
            // a new life.
            holds.missAll(now);
            end(present, now);
        }
    }

    /**
     * Rule 4: a life that was unconfirmed for a lease ends for good, even if a view confirms it later, because another node may be taking
     * its keys by then.
     */
    boolean hasExpired(Life present, Moment now) {
        Moment from = present.confirmed == null ? present.began : present.confirmed;
        return actions.hasCome(from.deadBy(rules.lease().nanos(), now.leap()), now.at());
    }

    /** A record of another birth is a copy or a stand-in (rule 8), so its name alone proves nothing. */
    boolean isAlive(Life present, ParsedRecord parsed) {
        return present.isRecordOf(parsed);
    }

    /**
     * Rule 3: trust counts from the sending of the heartbeat that the view shows. Other nodes can't have seen that version earlier, so
     * their wait ends after this trust, however late the view arrives.
     */
    private void confirm(Life present, ParsedRecord parsed, Moment now) {
        long written = parsed.content().written();
        Item latest = present.latest;
        Moment sent = writes.sent(parsed);
        // The next heartbeat must name the stored version, which only the view knows after a lost reply or an edit.
        if (latest != null
                && (written >= latest.content().written() || (sent == null && parsed.seenAt() >= followedAt))) {
            present.latest = parsed.item();
            present.showsBy = NEVER;
        }
        if (sent != null && written > present.confirmedWrite) {
            present.confirmedWrite = written;
            present.confirmed = rules.trustFrom(sent, now);
            actions.add(new Action.Confirmed(sent));
        }
    }

    /** Whether a child that starts now would not have to be stopped at once. */
    private boolean isFresh(Life present, Moment now) {
        return present.confirmed != null && !actions.hasCome(rules.stopsAt(present.confirmed, now), now.at());
    }

    private void end(Life present, Moment now) {
        peerMailbox.clear();
        ended.add(present);
        life = null;
        followAt = needsLife() ? Math.min(followAt, now.at()) : followAt;
    }

    /**
     * Sends the heartbeat first (rule 2), because all holds rest on it, and only one at a time, because each names the version of the one
     * before.
     */
    private void act(Life present, Item latest, Moment now) {
        boolean isBeatDue = actions.hasCome(peerMailbox.isPending() ? present.textsAt : present.beatAt, now.at());
        if (isBeatDue && !actions.isWriting(present.name)) {
            present.beatAt = now.at() + rules.lease().heartbeat();
            String said = peerMailbox.post(now.at(), rules.lease());
            actions.write(writes.heartbeat(present, latest, said, now), null);
        }
        boolean leaves = isClosing && holds.isEmpty();
        // A text may name the next holder, so it has to arrive before the key is free. One "over" frees many keys.
        boolean overFrees = leaves && view.keysOf(present.name).size() > StoreRules.MAX_WRITES;
        if (!peerMailbox.isPending() && !overFrees) {
            keys.release(present, now);
        }
        // Without a recent heartbeat of this node, the view may be what stands still, and a new child would have to
        // stop at once.
        if (isReady && !isClosing && !identity.isVisitor()) {
            tendOthers(present, now);
            if (mayTake) {
                keys.pursue(present, now);
            }
        }
        keys.tidy(present);
        // Only a release can say that a take never ran, and it needs the view of that take.
        if (leaves && !actions.isWriting() && (overFrees || failedWhileClosing || !keys.awaitsTake(now))) {
            end(present, now);
        }
    }

    /**
     * Marks lives that stand still as over (rule 7). The wait counts from this node's receipt of a version, so it compares no clocks, and
     * the write names that version, so it fails if a heartbeat has followed. Also deletes the lives that nobody needs (rule 9). That may
     * rely on the wall clock, because a missing life frees no key.
     */
    private void tendOthers(Life present, Moment now) {
        for (ParsedRecord other : view.lives()) {
            if (other.name().equals(present.name)) {
                continue;
            }
            long still = view.leases.stillAt(other) - other.seenAt();
            long age = now.wallMicros() - other.content().written(); // a node may not live long enough to count
            boolean isOld = other.content().written() > 0 && age > (other.isOver() ? still / 1000 : DAY_MICROS);
            boolean standsStill = actions.hasCome(other.seenAt() + still, now.at());
            boolean isSpent = (other.isOver() ? isOld || standsStill : isOld && other.seenAt() <= present.began.at())
                    && view.keysOf(other.name()).isEmpty()
                    && actions.hasCome(deleteAt, now.at());
            if ((isSpent || (standsStill && !other.isOver())) && actions.mayWrite(other.name(), other, now.at())) {
                actions.write(isSpent ? new Action.Delete(other.item()) : writes.over(other.item(), now), other);
                if (keys.wantsAnyOf(other.name())) {
                    actions.add(new Action.Settled());
                }
            }
        }
    }

    /**
     * Rule 4: marks each own life that has ended as over, but only once its children are down, because other nodes then take its keys
     * without a wait.
     */
    private void markEnded(Moment now) {
        for (Life old : List.copyOf(ended)) {
            ParsedRecord parsed = view.get(old.name);
            Item latest = old.latest;
            if (latest == null
                    || (!old.isRecordOf(parsed) && (parsed != null || old.confirmed != null || !isClosing))) {
                ended.remove(old);
            } else if (isDown(old) && actions.mayRepeat(old.name, parsed, now.at())) {
                Item item = parsed != null
                                && parsed.content().written()
                                        >= latest.content().written()
                        ? parsed.item()
                        : latest;
                boolean hasLeft = isClosing && !view.keysOf(old.name).isEmpty();
                actions.write(identity.isVisitor() ? new Action.Delete(item) : writes.over(item, hasLeft, now), parsed);
            }
        }
    }

    /** Rule 14: a hold that is being taken back counts for its earlier lives too, because its key may still name one of them. */
    boolean isDown(Life old) {
        return !holds.restOn(old);
    }

    public long wakeAt() {
        return actions.wakeAt();
    }

    public boolean isOwnLife(String name) {
        return life != null && life.name.equals(name);
    }

    /** Whether a recent view has confirmed this node's life. */
    public boolean isReady() {
        return isReady;
    }

    /** The names of the namespace's living nodes that ignore reservations. Empty unless the view shows a recent heartbeat of this node. */
    public Optional<List<String>> unmarkedNodes(Moment now) {
        if (life == null || life.confirmed == null || now.at() >= rules.stopsAt(life.confirmed, now)) {
            return Optional.empty();
        }
        return Optional.of(view.lives().stream()
                .filter(other -> other.namespace().equals(identity.namespace().name()))
                .filter(other -> !other.isMarked() && !other.isVisitor())
                .filter(other -> !other.isOver() && now.at() < view.leases.stillAt(other))
                .map(ParsedRecord::node)
                .distinct()
                .sorted()
                .toList());
    }

    public boolean isClosing() {
        return isClosing;
    }

    /** Whether the node has closed, and has nothing more to write. */
    public boolean isFinished() {
        return isClosing && holds.isEmpty() && (failedWhileClosing || (life == null && ended.isEmpty()));
    }
}
