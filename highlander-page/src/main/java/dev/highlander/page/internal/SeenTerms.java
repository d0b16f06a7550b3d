package dev.highlander.page.internal;

import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.verdict.Concern;
import dev.highlander.internal.verdict.KeyState;
import dev.highlander.internal.verdict.KeyVerdict;
import dev.highlander.internal.verdict.Reading;
import dev.highlander.lock.Holder;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.page.internal.Picture.Circumstance;
import dev.highlander.page.internal.Picture.Interruption;
import dev.highlander.page.internal.Picture.Precision;
import dev.highlander.page.internal.Picture.TermView;
import dev.highlander.page.internal.Picture.Work;
import dev.highlander.spi.TermHistory.Recorded;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;

/**
 * The terms of one key that the readings have shown, the latest first. This class has no threads, no I/O and no clock.
 *
 * <p>Work does not count as running in these cases, which the holder decides when it answers:
 *
 * <ul>
 *   <li>It starts or stops, unless a job's run is still open, as during a drain.
 *   <li>It or a child in its tree is stuck, or has failed twice in the last five minutes.
 *   <li>A child in its tree is being restarted. A child that is meant to stay stopped causes no downtime.
 *   <li>An annotated listener or {@code Lifecycle} bean reports that it is not running, or the listener does not receive.
 * </ul>
 *
 * <p>Work that is still connecting after its start has returned counts as running. With {@code expectProgress}, work counts only from its
 * first report of progress to its last. A component counts until the last check that found it alive.
 */
final class SeenTerms {
    private static final int MAX_TERMS = 20;
    private static final int MAX_INTERRUPTIONS = 20;
    /** The page reads only while it has viewers. After a longer gap, the present says little about the end of a term. */
    private static final Duration MAX_GAP = Duration.ofMinutes(5);

    private final Deque<Seen> terms = new ArrayDeque<>();
    private final Deque<Interruption> interruptions = new ArrayDeque<>();

    /** The latest reading that would have shown any term which had begun. */
    private Instant lastClearReading = Instant.MIN;

    private static final class Seen {
        final String node;
        final OptionalLong token;
        Instant began;
        Work work = Work.UNSEEN;
        /** Empty if the holder was silent in all readings. */
        Optional<Instant> lastAlive = Optional.empty();

        Optional<Instant> missedAt = Optional.empty();
        Optional<Circumstance> circumstance = Optional.empty();
        boolean isLost;
        /** Whether the latest reading has confirmed the work. */
        boolean isInSight;

        Seen(String node, OptionalLong token, Instant began) {
            this.node = node;
            this.token = token;
            this.began = began;
        }

        /** A silent holder may be listed without its token. */
        boolean isOf(Holder holder) {
            return node.equals(holder.node()) && (holder.token().isEmpty() || token.equals(holder.token()));
        }

        /** Returns the interruption that this reading ends, if any. */
        Optional<Interruption> noteWork(KeyVerdict key, Reading reading, Instant readUntil) {
            Precision precision = work.lastSeen().isPresent() ? Precision.LAST_SEEN : Precision.AT_LATEST;
            Optional<Instant> unseenSince = isInSight || work.firstSeen().isEmpty()
                    ? Optional.empty()
                    : work.lastSeen().or(work::missed);
            Optional<Instant> workedAt = reading.work().stream()
                    .flatMap(each -> each.ageOf(key.key(), token.orElse(0)).stream())
                    .findFirst()
                    .map(reading.at()::minus);
            isInSight = workedAt.isPresent() && key.mayBeWorking();
            if (isInSight) {
                work = new Work(Optional.of(work.firstSeen().orElse(readUntil)), workedAt, Optional.empty());
                return unseenSince.map(since -> new Interruption(node, since, precision, readUntil));
            }
            // A node that has never listed its work must not have its term drawn as one without work.
            boolean canConfirm = work.firstSeen().isPresent()
                    || reading.work().stream()
                            .anyMatch(each -> each.isWhole() && each.node().equals(node));
            Optional<Instant> missed = canConfirm || !key.mayBeWorking()
                    ? Optional.of(work.missed().orElse(reading.at()))
                    : Optional.empty();
            // A listener notices a silent broker only after a timeout, so it may have confirmed its work for too long.
            boolean mayHaveLostBroker =
                    key.concerns().stream().map(Concern::code).anyMatch(Trouble.Kind.NOT_RECEIVING.name()::equals);
            work = new Work(work.firstSeen(), mayHaveLostBroker ? Optional.empty() : work.lastSeen(), missed);
            return Optional.empty();
        }

        TermView view() {
            Optional<Precision> precision =
                    missedAt.map(_ -> lastAlive.isPresent() ? Precision.LAST_SEEN : Precision.AT_LATEST);
            return new TermView(
                    node,
                    token,
                    began,
                    missedAt.map(lastAlive::orElse),
                    precision,
                    missedAt,
                    isLost && missedAt.isPresent(),
                    Optional.empty(),
                    missedAt.flatMap(_ -> circumstance),
                    work);
        }
    }

    /** Takes the key as one reading shows it. {@code ofNode} says what that reading shows about an earlier holder. */
    void add(KeyVerdict key, Function<String, Optional<Circumstance>> ofNode, Reading reading, Instant readUntil) {
        Instant now = reading.at();
        Optional<Recorded> recorded = key.terms().stream().findFirst();
        // A holder that died before the first reading has left an open term behind.
        recorded.filter(term -> term.ended().isEmpty() && find(term.token()).isEmpty())
                .ifPresent(term -> terms.addFirst(new Seen(term.node(), OptionalLong.of(term.token()), term.began())));
        Set<Seen> present = new HashSet<>();
        for (Entry entry : key.entries()) {
            entry.holder().flatMap(holder -> termOf(holder, entry.state(), now)).ifPresent(term -> {
                present.add(term);
                boolean appears = term.lastAlive.isEmpty() || term.missedAt.isPresent();
                if (appears && term.work.firstSeen().isEmpty() && term.began.isBefore(lastClearReading)) {
                    term.began =
                            lastClearReading; // the lock service counts the wait for a reservation as part of the term
                }
                term.noteWork(key, reading, readUntil).ifPresent(interruptions::addFirst);
                term.missedAt = Optional.empty();
                term.isLost = key.state() == KeyState.SILENT;
                term.lastAlive = term.isLost ? term.lastAlive : Optional.of(Collections.max(List.of(now, term.began)));
            });
        }
        terms.stream()
                .filter(term -> term.missedAt.isEmpty() && !present.contains(term))
                .forEach(term -> {
                    term.missedAt = Optional.of(now);
                    term.isInSight = false;
                    term.isLost |= key.hasDied();
                    term.circumstance =
                            term.lastAlive.filter(now.minus(MAX_GAP)::isBefore).flatMap(_ -> ofNode.apply(term.node));
                });
        if (key.state() != KeyState.SILENT) {
            lastClearReading = now;
        }
        while (terms.size() > MAX_TERMS) {
            terms.removeLast();
        }
        while (interruptions.size() > MAX_INTERRUPTIONS) {
            interruptions.removeLast();
        }
    }

    /** Marks all work as unconfirmed after a failed reading. */
    void loseSight() {
        terms.forEach(term -> term.isInSight = false);
    }

    List<Interruption> interruptions() {
        return List.copyOf(interruptions);
    }

    /** The lock service still shows the holders of the last reading. */
    void confirm(Instant now) {
        terms.stream()
                .filter(term -> term.missedAt.isEmpty() && !term.isLost && now.isAfter(term.began))
                .forEach(term -> term.lastAlive = Optional.of(now));
    }

    private Optional<Seen> termOf(Holder holder, KeyDirectory.State state, Instant now) {
        if (state == KeyDirectory.State.HELD && holder.token().isEmpty()) { // its child has not started
            return Optional.empty();
        }
        Optional<Seen> known = terms.stream()
                .filter(term -> term.isOf(holder)
                        && (term.missedAt.isEmpty() || holder.token().isPresent()))
                .findFirst();
        if (known.isPresent()
                || (state == KeyDirectory.State.SILENT && holder.since().isEmpty())) {
            return known;
        }
        terms.addFirst(new Seen(holder.node(), holder.token(), holder.since().orElse(now)));
        return Optional.of(terms.getFirst());
    }

    private Optional<Seen> find(long token) {
        return terms.stream()
                .filter(term -> term.token.equals(OptionalLong.of(token)))
                .findFirst();
    }

    /** Merges these terms with the recorded ones. The record knows orderly ends best, and the readings all others. */
    List<TermView> with(List<Recorded> recorded) {
        List<TermView> all = new ArrayList<>();
        Set<Seen> left = new HashSet<>(terms);
        for (Recorded term : recorded) {
            Optional<Seen> seen = find(term.token());
            seen.ifPresent(left::remove);
            all.add(merged(term, seen));
        }
        terms.stream().filter(left::contains).map(Seen::view).forEach(all::add);
        all.sort(Comparator.comparing(TermView::began).reversed());
        if (all.stream().allMatch(term -> term.token().isPresent())) { // a clock may have been wrong
            all.sort(Comparator.comparingLong((TermView term) -> term.token().getAsLong())
                    .reversed());
        }
        for (int i = 1; i < all.size(); i++) {
            all.set(i, endedBy(all.get(i), all.get(i - 1).began()));
        }
        return all;
    }

    private static TermView merged(Recorded term, Optional<Seen> seen) {
        Optional<Instant> ended = term.ended();
        Optional<Precision> precision = Optional.of(term.lost() ? Precision.AT_LATEST : Precision.EXACT);
        Optional<TermView> view = seen.map(Seen::view);
        if (ended.isEmpty()
                || (term.lost() && view.flatMap(TermView::precision).equals(Optional.of(Precision.LAST_SEEN)))) {
            ended = view.flatMap(TermView::ended);
            precision = view.flatMap(TermView::precision);
        }
        return new TermView(
                term.node(),
                OptionalLong.of(term.token()),
                view.map(TermView::began).orElse(term.began()),
                ended,
                precision,
                view.flatMap(TermView::missed),
                term.lost(),
                term.reason(),
                view.flatMap(TermView::seen),
                view.map(TermView::work).orElse(Work.UNSEEN));
    }

    /** A reading takes a while, and has another clock than the nodes. That must not look like two copies. */
    private static TermView endedBy(TermView term, Instant next) {
        return term.ended().filter(next::isBefore).isEmpty() || next.isBefore(term.began())
                ? term
                : new TermView(
                        term.node(),
                        term.token(),
                        term.began(),
                        Optional.of(next),
                        term.precision(),
                        term.missed(),
                        term.lost(),
                        term.reason(),
                        term.seen(),
                        term.work());
    }
}
