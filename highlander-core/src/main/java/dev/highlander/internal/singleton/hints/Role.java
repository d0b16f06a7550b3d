package dev.highlander.internal.singleton.hints;

import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.placement.Failures;
import dev.highlander.internal.placement.Placement;
import dev.highlander.internal.request.MoveMessage;
import dev.highlander.internal.singleton.SingletonMachine.Event;
import dev.highlander.internal.singleton.SingletonView;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link SingletonHints} that depends on the kind of work. This class serves a plain singleton. {@link JobsRole} serves jobs
 * whose runs may finish before a handover, {@link SharedKeyRunner} a shared key, and {@link FollowerRole} a job that follows one.
 */
sealed class Role permits JobsRole, SharedKeyRunner, FollowerRole {
    final RoleOwner owner;
    final SingletonView view;
    private final Placement placement;

    /** A move or a step-down that waits. */
    record Handover(Instant asked, Runnable action) {}

    Role(RoleOwner owner, Placement placement) {
        this.owner = owner;
        this.view = owner.view();
        this.placement = placement;
    }

    // Events. All but the first come on the decisions thread.

    void opened() {}

    void stateChanged() {}

    void reservationChanged() {}

    void beforeStart() {}

    void standstillsChanged() {
        standStill(mayNotRun());
    }

    final void standStill(boolean begins) {
        owner.events().send(new Event.Standstill(begins));
    }

    /** Runs {@code action}, which gives the key up, as soon as the role allows that. */
    void handOver(Runnable action) {
        action.run();
    }

    /** Like {@link #handOver}, for a move to {@code node}. */
    void move(String node, Runnable action) {
        handOver(action);
    }

    /** Like {@link #handOver}, for a step-down that no operator has asked for. */
    void stepDown(Runnable action) {
        handOver(action);
    }

    void hurry() {}

    /** See {@link OpenJob#leaveWhenIdle}. */
    void leaveWhenIdle(@Nullable Runnable stepDown) {
        view.jobs().stream().findFirst().ifPresent(any -> any.leaveWhenIdle(stepDown));
    }

    void cancelHandover(Instant askedBy) {}

    /** A move to {@code node} begins now. Returns true if this node names that successor itself. */
    boolean movesTo(String node) {
        return false;
    }

    void hear(MoveMessage.Had message) {}

    // Questions.

    Placement placement() {
        return placement;
    }

    boolean mayNotRun() {
        return !placement().isCandidate() || owner.standstill().isPresent();
    }

    /** Why the role keeps this node from claiming the key. */
    Optional<String> hindrance() {
        return windsDown()
                ? Optional.of("It gives the key up when its runs have ended. Resume the key to cancel that.")
                : Optional.empty();
    }

    List<String> awaitedJobs() {
        return view.jobs().stream()
                .flatMap(OpenJob::withListed)
                .filter(job -> job.runsSince().isPresent())
                .map(OpenJob::label)
                .toList();
    }

    boolean isIdle() {
        return view.jobs().stream().flatMap(OpenJob::withListed).allMatch(OpenJob::isIdle);
    }

    /** None unless the jobs could move to another node without a loss. */
    Failures failures() {
        List<OpenJob> jobs = view.jobs();
        if (jobs.isEmpty() || !jobs.stream().allMatch(OpenJob::movesWithoutLoss)) {
            return Failures.NONE;
        }
        return new Failures(
                jobs.stream().anyMatch(OpenJob::keepsFailingHere),
                jobs.stream().flatMap(OpenJob::failingNodes).collect(Collectors.toSet()));
    }

    boolean isMisplaced() {
        return false;
    }

    boolean windsDown() {
        return false;
    }

    boolean hasWaitingHandover() {
        return false;
    }

    boolean namesSuccessor() {
        return false;
    }

    boolean wantsBack() {
        return false;
    }
}
