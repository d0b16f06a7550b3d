package dev.highlander.internal.verdict;

import static dev.highlander.internal.verdict.Concern.Level.NOTE;
import static dev.highlander.internal.verdict.Concern.Level.WARNING;

import dev.highlander.internal.request.Sentences;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.reservation.ReservationReport;
import dev.highlander.internal.reservation.ReservationStatus.Kind;
import dev.highlander.internal.reservation.UnreservedWarning;
import dev.highlander.internal.status.Reservations;
import dev.highlander.internal.verdict.Concern.Code;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Holder;
import dev.highlander.time.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Decides the concerns about the reservation of one key. */
final class ReservationRules {
    /** A longer wait comes from the setting {@code outlast}, and is worth a person's time. HighlanderNobodyRuns is as patient. */
    private static final Duration USUAL_WAIT = Duration.ofMinutes(4);

    private final Reservation record;
    private final List<ReservationReport> reports;
    private final Optional<Holder> withoutLock;
    private final Optional<ReservationReport> successor;
    private final boolean hasTerm;
    private final String work;
    private final String unreserve;

    ReservationRules(KeyFacts facts, Reservations all) {
        // Nobody claims the jobs of a same-machine while their shared key waits.
        KeyFacts awaited = facts.shared
                .filter(shared -> !shared.hasTerm() && !all.recordOf(shared.key).isFree())
                .orElse(facts);
        record = all.recordOf(awaited.key);
        reports = all.reportsOn(awaited.key);
        withoutLock = all.runWithoutLock(facts.key);
        successor = reports.stream().filter(each -> each.kind() == Kind.WAITS).findFirst();
        hasTerm = awaited.hasTerm();
        work = facts.jobs.isEmpty() && !facts.isShared() ? "copy" : "run";
        unreserve = awaited != facts || facts.isShared()
                ? Sentences.unreserve(awaited.key)
                : Concern.command("unreserve", " --force");
    }

    /** These are only notes, because the jobs still run. Nodes that prevent reservations are even normal during an upgrade. */
    static List<Concern> ofNamespace(Reading reading) {
        List<Concern> all = new ArrayList<>();
        List<String> preventers = reading.reservations().preventers();
        if (!preventers.isEmpty()
                && (reading.reservations().isPrevented()
                        || reading.jobs().stream().anyMatch(JobStatus::stored))) {
            all.add(NOTE.of(
                    Code.RESERVATION_PREVENTED,
                    "These nodes prevent reservations: " + Sentences.list(preventers) + ".",
                    UnreservedWarning.RISK + " " + reading.reservations().remedyForPreventers()));
        }
        Map<String, Set<String>> nodesByRemedy = new TreeMap<>();
        for (UnreservedWarning each : reading.reservations().exposures()) {
            nodesByRemedy.computeIfAbsent(each.remedy(), _ -> new TreeSet<>()).add(each.node());
        }
        nodesByRemedy.forEach((remedy, nodes) -> all.add(NOTE.of(
                Code.RESERVATION_UNAVAILABLE,
                "The singletons on " + Sentences.list(List.copyOf(nodes)) + " can't reserve their keys.",
                UnreservedWarning.RISK + " " + remedy)));
        return all;
    }

    /** Whether a successor waits for a known time, so that its takeover is not late. */
    boolean isAwaited() {
        return successor.isPresent();
    }

    /** How much longer a successor would wait, because a run has reserved the key. */
    Duration extraWait() {
        return record.isFree() ? Duration.ZERO : record.waitingTime();
    }

    /** Whether the node with the lock has not started, even if an earlier process of the same name has left a run open. */
    boolean holdsUpStart() {
        return !hasTerm && (!record.isFree() || reports.stream().anyMatch(ReservationReport::isHeldUp));
    }

    /** Replaces the remedy for a job that is {@code late} only because its key waits for a run that may be dead. */
    Concern explain(Concern late) {
        return withoutLock.isEmpty() && (isAwaited() || (!hasTerm && !record.isFree()))
                ? late.with(late.level(), "The job waits, because an earlier run has reserved its key." + ifDead())
                : late;
    }

    private String ifDead() {
        return " To start sooner, " + (record.endsByRestart() ? "restart that process on its machine, or " : "")
                + "use " + unreserve + " if you know that the " + work + " is dead.";
    }

    List<Concern> concerns() {
        List<Concern> all = new ArrayList<>();
        ofRecord().ifPresent(all::add);
        for (ReservationReport report : reports) {
            if (report.kind() == Kind.UNKNOWN) {
                all.add(WARNING.of(
                        Code.RESERVATION_UNKNOWN,
                        report.node() + " can't start it, because it can't tell whether the key is reserved.",
                        report.detail()));
            } else if (report.kind() == Kind.FAILED) {
                all.add(WARNING.of(
                        Code.RESERVATION_FAILED,
                        report.node() + " can't reserve the key, so an outage of the lock service would leave its "
                                + work + " only seconds to stop.",
                        report.detail()));
            }
        }
        return all;
    }

    private Optional<Concern> ofRecord() {
        if (withoutLock.isPresent()) {
            return Optional.of(NOTE.of(
                    Code.WITHOUT_LOCK,
                    "A " + work + " on " + withoutLock.get().node() + " has lost its lock, and has not ended yet.",
                    "It has reserved the key, so "
                            + successor.map(next -> next.node() + " waits").orElse("other nodes wait")
                            + " until it ends."));
        }
        Duration remaining = successor.map(ReservationReport::remaining).orElse(record.waitingTime());
        String wait = successor.map(ReservationReport::node).orElse("The next holder") + " waits for up to "
                + roughly(remaining) + (isAwaited() ? "" : " longer than usual");
        if (record.isDamaged() || successor.filter(ReservationReport::isDamaged).isPresent()) {
            return Optional.of(WARNING.of(
                    Code.RESERVATION_DAMAGED,
                    "The record of its reservation is damaged.",
                    wait + ", and then replaces it. If it is not running anywhere, use " + unreserve + "."));
        }
        if (successor.isEmpty() && (record.isFree() || hasTerm)) {
            return Optional.empty();
        }
        String node = successor.map(ReservationReport::detail).orElse(record.node());
        Concern.Level level = isAwaited() && remaining.compareTo(USUAL_WAIT) > 0 ? WARNING : NOTE;
        return Optional.of(level.of(
                Code.RESERVATION_AWAITED,
                "A " + work + " on " + node + " has reserved the key, and its process has died or is cut off.",
                wait + ", and then starts by itself." + ifDead()));
    }

    /** Rounds up to 15 s, so that the keys of one dead node share a concern, and a watch does not print it at each reading. */
    private static String roughly(Duration time) {
        return DurationText.of(Duration.ofSeconds(Math.max(1, (time.toSeconds() + 14) / 15) * 15));
    }
}
