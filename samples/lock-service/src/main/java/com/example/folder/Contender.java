package com.example.folder;

import com.example.folder.Folder.Term;
import dev.highlander.lock.Bounds;
import dev.highlander.lock.Bounds.Mishap;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Node;
import dev.highlander.spi.Moment;
import dev.highlander.spi.Trust;
import dev.highlander.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The protocol, for one claim. One thread uses it. Three rules keep two children from running at once:
 *
 * <ol>
 *   <li>A holder checks that no later term exists. It trusts that check for a lease from when the check <em>began</em>.
 *   <li>A node that has created a term waits a settle for the earlier terms that are not released. Their holders fail every
 *       check from then on, so their trust ends within that time.
 *   <li>A term is released only after that wait, when its child is down. So a release speaks for all earlier terms too.
 * </ol>
 *
 * <p>Renewals only tell standbys to stay away. Safety does not depend on them, nor on the time of day.
 */
final class Contender {
    /** The pause between two polls. It is a fifth of the shortest lease. */
    static final Duration POLL = Duration.ofMillis(100);

    enum Phase {
        WAITING,
        SETTLING,
        HOLDING,
        LOST
    }

    private final Folder folder;
    private final Key key;
    private final Node node;
    private final Lease lease;
    private final Time time;
    private final Trust trust;
    private Phase phase = Phase.WAITING;
    private Optional<Term> watched = Optional.empty();
    private long watchedSince;
    private long token;
    private long startAt;

    Contender(Folder folder, Key key, Node node, Lease lease, Time time) {
        this.folder = folder;
        this.key = key;
        this.node = node;
        this.lease = lease;
        this.time = time;
        this.trust = new Trust(Moment.now(time), lease, time);
    }

    /** The times hold if all nodes have this lease. Nodes with different leases still exclude each other. */
    static Guarantee guarantee(Lease lease) {
        Duration silent = lease.length().plusNanos(lease.settle()).plus(POLL.multipliedBy(3));
        Map<Mishap, Duration> takeover =
                Map.of(Mishap.CLEAN_STOP, POLL, Mishap.CRASH, silent, Mishap.HANG, silent, Mishap.PARTITION, silent);
        return new Guarantee(true, true, Optional.of(lease), new Bounds(takeover, Optional.of(Duration.ZERO)));
    }

    /** Takes the next step. After an exception the trust is not extended, so Highlander stops the child in time. */
    void poll() throws IOException {
        if (phase == Phase.WAITING) {
            tryToTake();
        }
        if (phase == Phase.SETTLING || phase == Phase.HOLDING) {
            check();
        }
    }

    private void tryToTake() throws IOException {
        folder.add(key);
        long last = folder.lastToken(key);
        if (last > 0 && !isOver(folder.term(key, last))) {
            return;
        }
        long settle = settleAfter(last);
        if (folder.create(key, last + 1, node, lease)) {
            token = last + 1;
            startAt = time.nanos() + settle; // Counts from after the creation, however long that took.
            phase = Phase.SETTLING;
        }
    }

    private void check() throws IOException {
        Moment began = Moment.now(time);
        if (folder.lastToken(key) != token) {
            phase = Phase.LOST;
            return;
        }
        folder.renew(key, token, time.instant());
        trust.extend(began);
        if (began.at() >= startAt) {
            phase = Phase.HOLDING;
        }
    }

    /** Whether a term is released, or has not been renewed for its lease. */
    private boolean isOver(Term term) {
        if (!watched.equals(Optional.of(term))) {
            watched = Optional.of(term);
            watchedSince = time.nanos();
        }
        return term.released() || time.nanos() - watchedSince >= term.lease().nanos();
    }

    /** The longest settle of the terms since the last release. Each was written with its holder's own lease. */
    private long settleAfter(long last) throws IOException {
        long settle = 0;
        for (long earlier = last; earlier > 0; earlier--) {
            Term term = folder.term(key, earlier);
            if (term.released()) {
                break;
            }
            settle = Math.max(settle, term.lease().settle());
        }
        return settle;
    }

    /** Ends the term once its child is down. If the term still settles or this fails, the others take over as after a crash. */
    void release() throws IOException {
        boolean settled = phase == Phase.HOLDING;
        phase = Phase.WAITING;
        if (settled) {
            folder.release(key, token);
        }
    }

    Phase phase() {
        return phase;
    }

    long token() {
        return token;
    }

    long startAt() {
        return startAt;
    }

    Trust trust() {
        return trust;
    }
}
