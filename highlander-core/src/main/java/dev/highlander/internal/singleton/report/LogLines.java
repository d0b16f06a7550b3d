package dev.highlander.internal.singleton.report;

import dev.highlander.NotHeldException;
import dev.highlander.Reason;
import dev.highlander.Transition;
import dev.highlander.internal.request.Sentences;
import dev.highlander.internal.request.WindDown;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.internal.singleton.Debugger;
import dev.highlander.internal.singleton.LeaseDisturbances;
import dev.highlander.internal.singleton.StuckReport;
import dev.highlander.internal.supervisor.TreeRecipe;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.ChildType;
import dev.highlander.supervisor.Command;
import dev.highlander.time.DurationText;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes the log lines about a singleton, for readers who don't know the code. */
final class LogLines {
    /** A line of the log. A {@code cause} is logged with its stack trace. */
    record Line(Level level, String text, @Nullable Throwable cause) {
        private static Line info(String text) {
            return new Line(Level.INFO, text, null);
        }
    }

    private static final String FROZEN =
            "The stop did not get its whole outageGrace, because this process was frozen or its clock jumped. Look for a paused machine or a long garbage collection.";

    static final String LOST_WAITS =
            "can't start here, because this node lost the key twice in a row while it waited to start, and each loss begins the wait anew."
                    + " If this process is often frozen, as in a container that gets the CPU only during requests, let it always have the"
                    + " CPU, or use SQL tables as the lock service. Otherwise look for a proxy, a firewall or a script that keeps ending its"
                    + " connection, or for a lock service that keeps stalling. This is logged only once, for the first such key.";

    private LogLines() {}

    /**
     * Returns the line for a change of state; empty if the change needs none.
     *
     * @param aside how long this node leaves the key to others after the change
     * @param whyStepDown the cause, if the change is a step-down
     */
    static Optional<Line> changed(Transition change, Optional<Duration> aside, String whyStepDown) {
        return Optional.ofNullable(
                switch (change.to()) {
                    case RUNNING ->
                        Line.info("running here"
                                + (change.token().isPresent()
                                        ? ", with token " + change.token().getAsLong()
                                        : ""));
                    case STOPPING -> stopping(change, whyStepDown);
                    case STARTING ->
                        change.reason() == Reason.SETTLED ? null : ended(change, "It is started again now.");
                    case STANDBY ->
                        ended(
                                change,
                                aside.map(time ->
                                                "This node leaves the key to others for " + DurationText.of(time) + ".")
                                        .orElse(""));
                    case CLOSED -> change.from().hasChild() ? ended(change, "") : null;
                    case SETTLING, STUCK -> null; // SingletonReporter logs these two states, with more detail.
                });
    }

    private static Line stopping(Transition change, String whyStepDown) {
        String why = change.cause().map(cause -> ": " + cause.getMessage()).orElse("");
        return switch (change.reason()) {
            case CLOSED -> Line.info("stopping");
            case STOPPED -> Line.info("giving up the key, because the runs that went on without the lock have ended");
            case STEPPED_DOWN -> Line.info("stopping, because " + whyStepDown);
            case NO_PROGRESS, FAILED -> new Line(Level.WARNING, "stopping" + why, null);
            default ->
                Line.info("lost the key, because " + loss(change.reason()) + "; stopping until a node gets it again");
        };
    }

    private static Line ended(Transition change, String next) {
        Throwable cause = change.cause().orElse(null);
        String then = next.isEmpty() ? "" : ". " + next;
        return switch (change.reason()) {
            case COMPLETED -> Line.info("completed" + then);
            case FAILED -> new Line(Level.WARNING, "failed" + then, cause);
            case START_FAILED -> new Line(Level.WARNING, "could not be started" + then, cause);
            case NO_PROGRESS -> new Line(Level.WARNING, "stopped for lack of progress" + then, null);
            case CRASH_LOOP -> new Line(Level.WARNING, "keeps ending here" + then, cause);
            case STOPPED -> Line.info("stopped" + with(cause) + then);
            case STEPPED_DOWN -> Line.info("gave up the key before the start" + then);
            default -> Line.info("lost the key, because " + loss(change.reason()) + with(cause) + then);
        };
    }

    /** Names the cause, unless it only shows that the child was stopped. */
    private static String with(@Nullable Throwable cause) {
        return cause == null || cause instanceof InterruptedException || cause instanceof NotHeldException
                ? ""
                : ", with " + cause;
    }

    private static String loss(Reason reason) {
        return switch (reason) {
            case DISCONNECTED -> "the lock service is unreachable";
            case CONFLICT -> "another node holds it as well";
            case QUORUM -> "too few nodes are connected";
            case REVOKED -> "the lock service took it away";
            default -> "it was not confirmed in time";
        };
    }

    /**
     * Describes what clock steps and pauses have cost the lease, in sentences to append to a line. Empty if they cost
     * nothing.
     */
    private static String disturbed(LeaseDisturbances seen) {
        String text = "";
        if (seen.step() > 0) {
            text += " The wall clock was set forward by " + text(seen.step()) + ", which counts against the lease.";
        }
        if (seen.slept() > 0) {
            text += " The machine was suspended, or its wall clock set forward, by " + text(seen.slept())
                    + ", so the task had less time to stop.";
        }
        if (seen.late() > 0) {
            text += " This process was frozen or overloaded for at least " + text(seen.late())
                    + ", so the task had less time to stop.";
        }
        return text;
    }

    static String leapt(long nanos, boolean isStep) {
        return (isStep
                        ? "The wall clock was set forward by " + text(nanos)
                        : "The machine was suspended, or its wall clock set forward, by " + text(nanos))
                + ". That time counts against the lease, so this node may give up its keys.";
    }

    private static String text(long nanos) {
        return DurationText.of(Duration.ofNanos(nanos));
    }

    static String stuck(String child, StuckReport report) {
        String consequence = fateOfKey(report.fate()) + whyOutOfTime(report);
        if (report.wasFrozen()) {
            return consequence;
        }
        return report.why()
                .map(text -> text + " " + consequence)
                .orElse(
                        "the task " + child + " ignored its kill. " + consequence
                                + " Make the task end when it is interrupted, or close what it waits for in a Term.onStop hook.");
    }

    static String halting(Key key, StuckReport report) {
        return key + " lost its key and did not stop in time, and another node may be about to start it."
                + report.obstacle().map(" "::concat).orElse(whyOutOfTime(report));
    }

    /** Returns sentences to append to a line, or an empty text. */
    private static String whyOutOfTime(StuckReport report) {
        String breakpoint = Debugger.OF_THIS_JVM.advice(report.fate().isOutOfTime());
        return report.fate().isOutOfTime() && report.obstacle().isEmpty()
                ? disturbed(report.disturbances()) + breakpoint + " " + (report.wasFrozen() ? FROZEN : report.advice())
                : breakpoint;
    }

    private static String fateOfKey(StuckReport.Fate fate) {
        return switch (fate) {
            case KEY_IS_KEPT ->
                "This node keeps the key, so no other node runs it until it has stopped or this process ends.";
            case OTHERS_WAIT -> "The key is lost, and other nodes wait only for its outageGrace.";
            case JVM_HALTS ->
                "The key is lost, so this JVM halts before another node may start it, unless the task ends first.";
            case SECOND_COPY -> "The key is lost, so another node may start a second copy.";
        };
    }

    /**
     * Returns the line for the status of a reservation, if it needs one.
     *
     * @param wait how long a successor still waits, or how long a child without its lock may still run
     * @param isForStop whether the singleton has an outage grace instead of runs
     */
    static Optional<Line> reservation(String node, ReservationStatus status, Duration wait, boolean isForStop) {
        String detail = status.detail();
        String work = isForStop ? "copy" : "run";
        String unreserved = isForStop
                ? "its outageGrace has no effect, so an outage could halt the JVM, because its key can't be reserved. "
                : "its key can't be reserved, so if a run is in progress during an outage of the lock service, it is stopped and"
                        + " could halt the JVM. ";
        String text = switch (status.kind()) {
            case NONE, RESERVED -> null;
            case WAITS ->
                detail.isEmpty()
                        ? "starting in " + DurationText.of(wait)
                                + ", because the record of the key's reservation is damaged."
                        : "waiting for a " + work + " on " + detail
                                + ", which has reserved the key. Starting when that " + work + " ends, or in "
                                + DurationText.of(wait) + " if " + detail
                                + " stays silent.";
            case UNKNOWN -> "not starting yet, because it is unknown whether a run has reserved the key. " + detail;
            case WITHOUT_LOCK ->
                isForStop
                        ? "lost the lock, so it must stop within " + DurationText.of(wait)
                                + ", or this JVM halts by default. Other nodes wait for it."
                        : "lost the lock, but the run goes on, because it has reserved the key. It is stopped within "
                                + DurationText.of(wait)
                                + " unless the lock service answers again. Other nodes wait for it.";
            case PREVENTED ->
                unreserved + "These nodes would ignore a reservation: " + detail + ". "
                        + ReservationStatus.remedy(node, detail);
            case FAILED -> unreserved + detail;
        };
        return text == null ? Optional.empty() : Optional.of(new Line(Level.WARNING, text, null));
    }

    /** {@code mayBeLonger} is true if the key may be reserved, because that is read only after this wait. */
    static String settling(Duration left, boolean mayBeLonger) {
        return left.toMillis() == 0
                ? "starting when the lock service has confirmed the key"
                        + (mayBeLonger ? ", and any earlier copy or run has ended" : "")
                : "starting in " + (mayBeLonger ? "at least " : "") + DurationText.of(left)
                        + ", because an earlier copy might still be running until then";
    }

    /** Names the first part of {@code singleton} that may outlive its process. */
    static String noFastTakeover(ChildSpec singleton) {
        ChildSpec part = TreeRecipe.bottomUp(singleton)
                .filter(each -> !each.start().diesWithProcess())
                .findFirst()
                .orElse(singleton);
        return "a takeover after a kill still waits despite listen, because " + part.id() + " is "
                + whyItMayOutliveJvm(part);
    }

    private static String whyItMayOutliveJvm(ChildSpec part) {
        if (part.start() instanceof Command) {
            return "a command, which can outlive this JVM.";
        }
        if (part.type() == ChildType.WORKER) {
            return "a leader role or has a custom recipe, so it may start processes that outlive this JVM.";
        }
        return part.start().isHandedTerm()
                ? "a tree that is built from its term, so its children are not known in advance."
                : "a wrapped singleton or has a custom recipe, so its work is not known to end with this JVM.";
    }

    static String unseenCommand(String path) {
        return "its child " + path
                + " starts a command itself. If this JVM is killed, that command can go on beside the next copy,"
                + " which may start at once. Make the command a child of the tree, or keep the wait with"
                + " highlander.tree(id, term -> supervisor).";
    }

    /** {@code node} is the name of the node that stands by. */
    static String standingBy(Holder holder, String node) {
        return "standing by: " + holder.node() + " holds the key"
                + holder.since()
                        .map(since -> " since " + since.truncatedTo(ChronoUnit.SECONDS))
                        .orElse("")
                + (holder.node().equals(node)
                        ? ". That is also this node's name. The holder may be this node's own lock from before an outage, another node with the same name, or another Highlander in this process, such as one in another application context"
                        : "");
    }

    static Optional<String> windDown(WindDown.Plan before, WindDown.Plan plan) {
        if (before.waits() && plan.phase() == WindDown.Phase.STAYS) {
            return Optional.of("the request was cancelled, so the jobs stay on this machine.");
        }
        if (plan.awaited().isEmpty() || plan.phase() == before.phase()) {
            return Optional.empty();
        }
        return Optional.of("waiting for these runs to end: " + Sentences.list(plan.awaited())
                + (plan.phase() == WindDown.Phase.AWAITS_RUNS
                        ? ". The other jobs go on meanwhile."
                        : ". No further run begins."));
    }
}
