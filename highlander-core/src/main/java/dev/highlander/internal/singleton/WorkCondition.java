package dev.highlander.internal.singleton;

import dev.highlander.State;
import dev.highlander.internal.location.ReportedLocation;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.request.Trouble.Kind;
import dev.highlander.internal.request.WorkReport;
import dev.highlander.internal.reservation.ReservationReport;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.reservation.ReservedHold;
import dev.highlander.internal.supervisor.WorkProbe;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes the work of one singleton for the status, the page, the metrics and the health: its trouble, its last sign of work, its
 * reservation and its location. This class only reads its runner, and any thread may call it.
 */
public final class WorkCondition {
    private static final Comparator<Trouble> GRAVE_FIRST =
            Comparator.comparing(it -> !it.kind().isGrave());

    /** The pollers and listeners that have failed at any time. A flow or a tree may have several. */
    final Set<FailureWatch> failureWatches = ConcurrentHashMap.newKeySet();

    final Set<HangWatch> hangWatches = ConcurrentHashMap.newKeySet();

    private final SingletonRunner runner;
    private volatile Optional<Trouble> stopOfWork = Optional.empty();

    /** See {@link #reportCheckOfWork}. It stays {@code NOW} if nothing checks the work. */
    private volatile long checkedAt = WorkProbe.NOW;

    WorkCondition(SingletonRunner runner) {
        this.runner = runner;
    }

    /** Forgets the checks, because they say nothing about the next state. */
    void stateChanges() {
        hangWatches.removeIf(HangWatch::closeIfOver);
        stopOfWork = Optional.empty();
        if (checkedAt != WorkProbe.NOW) {
            checkedAt = WorkProbe.NOT_AT_WORK;
        }
    }

    Optional<Trouble> trouble() {
        Optional<Trouble> failures = failuresOfWork();
        Optional<Trouble> fault = Stream.concat(
                        fault().stream(), failures.filter(it -> it.kind().isGrave()).stream())
                .min(GRAVE_FIRST);
        Optional<Trouble> stop = runner.state() == State.RUNNING ? stopOfWork : Optional.empty();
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
        long now = runner.locks().time().nanos();
        return Stream.concat(
                        hangWatches.stream().map(HangWatch::trouble),
                        failureWatches.stream().map(each -> each.trouble(now)))
                .filter(any -> runner.state() == State.RUNNING)
                .flatMap(Optional::stream)
                .min(GRAVE_FIRST);
    }

    private Optional<Trouble> fault() {
        SingletonReporter reporter = runner.reporter();
        if (runner.state() == State.STUCK) {
            return troubleOf(
                    Kind.STUCK,
                    "it does not stop although it was told to. "
                            + runner.whyStuck().orElse("Restart that node."));
        }
        Optional<Trouble> ofTree = runner.tree.trouble();
        if (ofTree.isPresent() && ofTree.get().kind().isGrave()) {
            return ofTree;
        }
        if (reporter.isNeverReady()) {
            return troubleOf(Kind.NEVER_READY, "it has started, but does not get ready.");
        }
        Optional<String> failure = reporter.recentFailure();
        if (reporter.keepsEnding()) {
            return troubleOf(Kind.KEEPS_ENDING, failure.orElse("it keeps ending without an error."));
        }
        if (failure.isPresent()) {
            return troubleOf(Kind.FAILED_RECENTLY, failure.get());
        }
        if (ofTree.isPresent()) {
            return ofTree;
        }
        return runner.hints()
                .labelProblem()
                .flatMap(problem -> troubleOf(Kind.WRONG_LABEL, "its label is wrong. " + problem));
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
        checkedAt = isAtWork ? runner.locks().time().nanos() : WorkProbe.NOT_AT_WORK;
    }

    Optional<WorkReport.Sign> signOfWork() {
        // A job begins no run without its lock, although the present run may go on.
        boolean hasLock = runner.reservation().kind() != ReservationStatus.Kind.WITHOUT_LOCK;
        HeldTerm term = runner.term().filter(HeldTerm::isHeld).orElse(null);
        if (term == null || !hasLock || runner.state() != State.RUNNING) {
            return Optional.empty();
        }
        long now = runner.locks().time().nanos();
        long progressedAt = runner.spec().expectedProgress().isPresent() ? term.progressedAt() : now;
        long workedAt = Collections.min(List.of(now, progressedAt, checkedAt, runner.tree.workedAt()));
        return workedAt == WorkProbe.NOT_AT_WORK
                ? Optional.empty()
                : Optional.of(new WorkReport.Sign(runner.key(), term.token(), Duration.ofNanos(now - workedAt)));
    }

    Optional<ReservationReport> reservationReport() {
        ReservationStatus status = runner.reservation();
        if (status.kind() == ReservationStatus.Kind.NONE
                || !(runner.state() == State.SETTLING || runner.state().hasChild())) {
            return Optional.empty();
        }
        Optional<HeldTerm> term = runner.term();
        return Optional.of(new ReservationReport(
                runner.key().normal(),
                runner.locks().node().name(),
                status.kind(),
                status.detail(),
                runner.settling().orElse(Duration.ZERO),
                term.map(HeldTerm::token).orElse(0L),
                term.map(HeldTerm::since).orElse(Instant.EPOCH)));
    }

    /** The words of the log for the {@link #reservationReport}. Empty for a run that has both its lock and its reservation. */
    public Optional<String> reservationText() {
        return reservationReport()
                .flatMap(report -> LogLines.reservation(
                        report.node(),
                        new ReservationStatus(report.kind(), report.detail()),
                        runner.reservedHold().map(ReservedHold::timeLeft).orElse(Duration.ZERO),
                        runner.reserving.isForStop()))
                .map(LogLines.Line::text);
    }

    /** {@code address} is reported unless the term publishes its own. */
    @Nullable
    ReportedLocation location(@Nullable URI address) {
        State present = runner.state();
        boolean mayRunElsewhere = runner.reservation().kind() == ReservationStatus.Kind.WAITS;
        if (present == State.STANDBY || present == State.CLOSED || mayRunElsewhere) {
            return null;
        }
        Optional<HeldTerm> term = runner.term();
        return ReportedLocation.at(
                runner.key().normal(),
                runner.locks().node().name(),
                present == State.RUNNING,
                term.flatMap(HeldTerm::address).or(() -> Optional.ofNullable(address)),
                term.map(each -> OptionalLong.of(each.token())).orElse(OptionalLong.empty()),
                term.map(HeldTerm::since));
    }
}
