package dev.highlander.internal.singleton.report;

import dev.highlander.State;
import dev.highlander.internal.location.ReportedLocation;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.request.Trouble.Kind;
import dev.highlander.internal.request.WorkReport;
import dev.highlander.internal.reservation.ReservationReport;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.singleton.HeldTerm;
import dev.highlander.internal.singleton.SingletonView;
import dev.highlander.internal.singleton.TermFence;
import dev.highlander.internal.supervisor.WorkProbe;
import dev.highlander.lock.Condition.Problem;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes the work of one singleton for the status, the page, the metrics and the health: its trouble, its last sign of work, its
 * reservation and its location. Any thread may call it.
 */
public final class WorkCondition {
    private static final Comparator<Trouble> GRAVE_FIRST =
            Comparator.comparing(it -> !it.kind().isGrave());

    /** The pollers and listeners that have failed in this term. A flow or a tree may have several. */
    final Set<FailureWatch> failureWatches = ConcurrentHashMap.newKeySet();

    final Set<HangWatch> hangWatches = ConcurrentHashMap.newKeySet();

    final SingletonView view;
    private final RecentFailures ofChild;
    private final TreeWatch tree;
    private final TransactionWatch transactions;
    private final Supplier<Optional<Problem>> labelProblem;
    private volatile Optional<Trouble> stopOfWork = Optional.empty();

    /** See {@link #reportCheckOfWork}. It stays {@code NOW} if nothing checks the work. */
    private volatile long checkedAt = WorkProbe.NOW;

    WorkCondition(
            SingletonView view,
            RecentFailures ofChild,
            TreeWatch tree,
            TransactionWatch transactions,
            Supplier<Optional<Problem>> labelProblem) {
        this.view = view;
        this.ofChild = ofChild;
        this.tree = tree;
        this.transactions = transactions;
        this.labelProblem = labelProblem;
    }

    /** Forgets the checks, because they say nothing about the next state. */
    public void stateChanges() {
        failureWatches.removeIf(each -> each.heldTerm().isEmpty());
        hangWatches.removeIf(HangWatch::closeIfOver);
        stopOfWork = Optional.empty();
        if (checkedAt != WorkProbe.NOW) {
            checkedAt = WorkProbe.NOT_AT_WORK;
        }
    }

    public Optional<Trouble> trouble() {
        Optional<Trouble> failures = failuresOfWork();
        Optional<Trouble> fault = Stream.concat(
                        fault().stream(), failures.filter(it -> it.kind().isGrave()).stream())
                .min(GRAVE_FIRST);
        Optional<Trouble> stop = view.state() == State.RUNNING ? stopOfWork : Optional.empty();
        if (stop.isEmpty()) {
            return fault.or(() -> failures);
        }
        if (fault.isEmpty() || stop.get().kind().isGrave()) {
            return stop;
        }
        // A node reports one trouble for each key, and neither a stop nor a warning may hide the other.
        return fault.get().kind().isGrave()
                ? fault
                : troubleOf(stop.get().kind(), fault.get().text());
    }

    private Optional<Trouble> failuresOfWork() {
        long now = view.locks().time().nanos();
        return Stream.concat(
                        hangWatches.stream().map(HangWatch::trouble),
                        failureWatches.stream().map(each -> each.trouble(now)))
                .filter(_ -> view.state() == State.RUNNING)
                .flatMap(Optional::stream)
                .min(GRAVE_FIRST);
    }

    private Optional<Trouble> fault() {
        if (view.state() == State.STUCK) {
            return troubleOf(
                    Kind.STUCK,
                    "it does not stop although it was told to. "
                            + view.whyStuck().orElse("Restart that node."));
        }
        // This comes before the failures, because it names their cause if statements time out.
        Optional<String> blockage = view.fence().flatMap(TermFence::whyBlocked).or(() -> transactions.whyBlocked(view));
        if (blockage.isPresent()) {
            return troubleOf(Kind.WORK_BLOCKED, blockage.get());
        }
        Optional<Trouble> ofTree = tree.trouble();
        if (ofTree.isPresent() && ofTree.get().kind().isGrave()) {
            return ofTree;
        }
        if (ofChild.isNeverReady()) {
            return troubleOf(Kind.NEVER_READY, "it has started, but does not get ready.");
        }
        Optional<String> failure = ofChild.recentFailure(view.state() == State.RUNNING && stopOfWork.isEmpty());
        if (ofChild.keepsEnding()) {
            return troubleOf(Kind.KEEPS_ENDING, failure.orElse("it keeps ending without an error."));
        }
        if (failure.isPresent()) {
            return troubleOf(Kind.FAILED_RECENTLY, failure.get());
        }
        if (ofTree.isPresent()) {
            return ofTree;
        }
        return labelProblem.get().flatMap(problem -> troubleOf(Kind.WRONG_LABEL, "its label is wrong. " + problem));
    }

    private static Optional<Trouble> troubleOf(Kind kind, String text) {
        return Optional.of(new Trouble(kind, text));
    }

    /**
     * Records a check of work that can stop while its child lives on, such as a listener. After the first call, the work of each new child
     * counts as running only once a check has found it so.
     */
    public void reportCheckOfWork(boolean isAtWork, @Nullable Trouble stop) {
        stopOfWork = Optional.ofNullable(stop);
        checkedAt = isAtWork ? view.locks().time().nanos() : WorkProbe.NOT_AT_WORK;
    }

    public Optional<WorkReport.Sign> signOfWork() {
        // The stop of jobs lasts only while a run goes on, as it may for hours during a drain.
        boolean works = view.state() == State.RUNNING
                || (view.state() == State.STOPPING && !view.jobs().isEmpty());
        HeldTerm term = view.term().filter(HeldTerm::isHeld).orElse(null);
        if (term == null || !works) {
            return Optional.empty();
        }
        long now = view.locks().time().nanos();
        long progressedAt = view.spec().expectedProgress().isPresent() ? term.progressedAt() : now;
        long workedAt = Collections.min(List.of(now, progressedAt, checkedAt, tree.workedAt()));
        return workedAt == WorkProbe.NOT_AT_WORK
                ? Optional.empty()
                : Optional.of(new WorkReport.Sign(view.key(), term.token(), Duration.ofNanos(now - workedAt)));
    }

    public Optional<ReservationReport> reservationReport() {
        ReservationStatus status = view.reservation();
        if (status.kind() == ReservationStatus.Kind.NONE
                || !(view.state() == State.SETTLING || view.state().hasChild())) {
            return Optional.empty();
        }
        Optional<HeldTerm> term = view.term();
        return Optional.of(new ReservationReport(
                view.key().normal(),
                view.locks().node().name(),
                status.kind(),
                status.detail(),
                view.settling().orElse(Duration.ZERO),
                term.map(HeldTerm::token).orElse(0L),
                term.map(HeldTerm::since).orElse(Instant.EPOCH)));
    }

    /** The words of the log for the {@link #reservationReport}. Empty for a run that has both its lock and its reservation. */
    public Optional<String> reservationText() {
        return reservationReport()
                .flatMap(report -> LogLines.reservation(
                        report.node(),
                        new ReservationStatus(report.kind(), report.detail()),
                        view.timeLeftOfReservation(),
                        view.reservesForStop()))
                .map(LogLines.Line::text);
    }

    /** {@code address} is reported unless the term publishes its own. */
    public @Nullable ReportedLocation location(@Nullable URI address) {
        State present = view.state();
        boolean mayRunElsewhere = view.reservation().kind() == ReservationStatus.Kind.WAITS;
        if (present == State.STANDBY || present == State.CLOSED || mayRunElsewhere) {
            return null;
        }
        Optional<HeldTerm> term = view.term();
        return ReportedLocation.at(
                view.key().normal(),
                view.locks().node().name(),
                present == State.RUNNING,
                term.flatMap(HeldTerm::address).or(() -> Optional.ofNullable(address)),
                term.map(each -> OptionalLong.of(each.token())).orElse(OptionalLong.empty()),
                term.map(HeldTerm::since));
    }
}
