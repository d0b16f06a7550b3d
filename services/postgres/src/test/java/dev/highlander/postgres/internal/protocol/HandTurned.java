package dev.highlander.postgres.internal.protocol;

import dev.highlander.explore.StepLimit;
import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.spi.Sent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A protocol stepped by hand: time stands still until it is turned, and the server says what the test lets it say. */
final class HandTurned {
    static final Lease LEASE = Lease.of(Duration.ofSeconds(10));
    static final LockId LEASE_LOCK = new LockId(1, 10_000, true);
    static final LockId KEY = LockId.of(42);
    static final LockId OTHER_KEY = LockId.of(43);
    static final int BACKEND = 100;
    static final long MILLI = 1_000_000L;
    static final long SECOND = 1000 * MILLI;

    final PostgresProtocol protocol;
    long now = 5 * SECOND;
    private final StepLimit steps = new StepLimit();
    private final List<Action> told = new ArrayList<>();
    private Set<Announcement> runners;
    private Request asked;
    private Sent sent;
    private long marks;

    HandTurned() {
        this(new PostgresProtocol(LEASE, LEASE_LOCK, () -> 0.5));
    }

    HandTurned(PostgresProtocol protocol) {
        this.protocol = protocol;
    }

    /** Connected, with its first check confirmed. */
    static HandTurned connected() {
        HandTurned turned = new HandTurned();
        turned.connect();
        return turned;
    }

    /** The same on a session that keeps a ledger, for leases up to that. */
    static HandTurned keepingLedger(Lease ceiling) {
        HandTurned turned = new HandTurned();
        turned.connectKeepingLedger(ceiling);
        return turned;
    }

    void connectKeepingLedger(Lease ceiling) {
        on(new Event.Connected(BACKEND, ceiling));
        firstBeat();
    }

    void connect() {
        connect(BACKEND);
    }

    void connect(int backend) {
        on(new Event.Connected(backend, null));
        firstBeat();
    }

    private void firstBeat() {
        take(Request.Beat.class);
        answer(new Reply.Checked(true));
        told.clear();
    }

    void on(Event event) {
        for (Action action : protocol.on(event, now)) {
            if (action instanceof Action.Send send) {
                asked = send.request();
            } else if (action instanceof Action.Watch watch) {
                runners = watch.runners();
            } else {
                told.add(action);
            }
        }
    }

    void claim(long claim, LockId lock) {
        claim(claim, lock, true);
    }

    void claim(long claim, LockId lock, boolean diesWithProcess) {
        on(new Event.Claim(claim, lock, diesWithProcess));
    }

    void withdraw(long claim) {
        on(new Event.Withdraw(claim));
    }

    void release(long hold) {
        on(new Event.Release(hold));
    }

    void close() {
        on(new Event.Close());
    }

    void disconnected(Loss why) {
        on(new Event.Disconnected(why));
    }

    /** Answers the checks and tries that are due. Returns the processes to watch, if they have changed since the last call. */
    Optional<Set<Announcement>> takeProcessesToWatch() {
        answerRoutine();
        Optional<Set<Announcement>> taken = Optional.ofNullable(runners);
        runners = null;
        return taken;
    }

    void turn(long nanos) {
        now += nanos;
    }

    /** Turns the time on by {@code nanos}; every check on the way is good, and no try gets anything. */
    void pass(long nanos) {
        long end = now + nanos;
        while (now < end) {
            now = isRoutine(next()) ? now : Math.min(end, asked == null ? Math.max(now + 1, protocol.wakeAt()) : end);
            answerRoutine();
        }
    }

    private void answerRoutine() {
        while (isRoutine(next())) {
            answer(asked instanceof Request.Beat ? new Reply.Checked(true) : gotNothing());
        }
    }

    /** Turns the time on until a check is asked for. */
    Request.Beat nextBeat() {
        while (!(next() instanceof Request.Beat)) {
            turn(protocol.wakeAt() - now);
        }
        return take(Request.Beat.class);
    }

    private static boolean isRoutine(Request request) {
        return request instanceof Request.Beat || request instanceof Request.Try;
    }

    /** What the protocol asks for now, checks included; null for nothing. */
    Request next() {
        steps.count();
        if (asked == null) {
            on(new Event.Ready());
            sent = new Sent(now, 0);
        }
        return asked;
    }

    /** What it asks for now, which must be of that kind. */
    <R extends Request> R take(Class<R> kind) {
        Request request = next();
        if (!kind.isInstance(request)) {
            throw new AssertionError("expected " + kind.getSimpleName() + " but was asked for " + request);
        }
        return kind.cast(request);
    }

    /** Answers what was asked for last. */
    void answer(Reply reply) {
        Request request = asked;
        asked = null;
        on(new Event.Replied(request, reply, sent));
    }

    /** The answer is lost for good, and the session with it. */
    void loseAnswer() {
        asked = null;
    }

    void hear(int sender, String payload) {
        on(new Event.Heard(sender, payload));
    }

    void hearRun(int sender, LockId lock, long token) {
        hear(sender, "run " + lock.wire() + " " + token + " " + LEASE.length().toMillis());
    }

    void hearClean(int sender, LockId lock, long token) {
        hear(sender, "clean " + lock.wire() + " " + token);
    }

    void hearFree(int sender, LockId lock) {
        hear(sender, "free " + lock.wire());
    }

    // Whole steps.

    /** The server has granted these, and its mark is still to be heard. */
    void got(LockId... locks) {
        take(Request.Try.class);
        answer(locks.length == 0 ? gotNothing() : got(Set.of(locks)));
    }

    /** All locks that the protocol tries. */
    void gotAll() {
        answer(got(new LinkedHashSet<>(take(Request.Try.class).locks())));
    }

    Reply.Acquired got(Set<LockId> locks) {
        return new Reply.Acquired(locks, true, ++marks);
    }

    Reply.Acquired gotNothing() {
        return new Reply.Acquired(Set.of(), true, marks);
    }

    /** The number of the mark that was said with the latest grant. */
    long mark() {
        return marks;
    }

    void marked() {
        hear(BACKEND, "mark " + marks);
    }

    void marked(LedgerView ledger) {
        marked();
        take(Request.Read.class);
        answer(new Reply.Read(ledger));
    }

    void ran(long token) {
        began(token);
        Request.AnnounceTerms run = take(Request.AnnounceTerms.class);
        answer(did(run.locks()));
        run.terms().forEach(term -> hearRun(BACKEND, term.lock(), term.token()));
    }

    void began(long token) {
        Map<LockId, Long> tokens = new LinkedHashMap<>();
        take(Request.IssueTokens.class).locks().forEach(lock -> tokens.put(lock, token));
        answer(new Reply.Began(tokens));
    }

    void cleaned() {
        Request.Clean clean = take(Request.Clean.class);
        answer(did(clean.locks()));
        clean.terms().forEach(term -> {
            hearClean(BACKEND, term.lock(), term.token());
            hearFree(BACKEND, term.lock());
        });
    }

    void unlocked() {
        Request.Unlock unlock = take(Request.Unlock.class);
        answer(did(unlock.locks()));
        unlock.locks().forEach(lock -> hearFree(BACKEND, lock));
    }

    private static Reply did(Collection<LockId> locks) {
        return new Reply.Applied(Set.copyOf(locks));
    }

    /** Claims the key, is granted it, and has read up to its mark. */
    Action.Grant granted(long claim, LockId lock) {
        claim(claim, lock);
        got(lock);
        marked();
        return the(Action.Grant.class);
    }

    /** Claims the key and waits until it may start. */
    Action.Start startable(long claim, LockId lock, long token) {
        Action.Grant granted = granted(claim, lock);
        pass(granted.startNotBefore() - now);
        ran(token);
        return the(Action.Start.class);
    }

    // What was told.

    /** What was told since this was last asked. */
    List<Action> told() {

        List<Action> all = List.copyOf(told);
        told.clear();
        return all;
    }

    /** The only action of that kind among those told since this was last asked; checks that were confirmed don't count. */
    <N extends Action> N the(Class<N> kind) {
        List<N> found = told().stream().filter(kind::isInstance).map(kind::cast).toList();
        if (found.size() != 1) {
            throw new AssertionError("expected one " + kind.getSimpleName() + " but got " + found);
        }
        return found.get(0);
    }

    /** Whether anything but confirmed checks was told since this was last asked. */
    boolean nothingTold() {
        return told().stream().allMatch(Action.Trust.class::isInstance);
    }
}
