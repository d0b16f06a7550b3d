package dev.highlander.internal.singleton.hints;

import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.TermStart;
import dev.highlander.internal.job.OpenJob;
import dev.highlander.internal.placement.Placement;
import dev.highlander.internal.request.WindDown;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.internal.singleton.HeldTerm;
import dev.highlander.internal.singleton.report.SingletonReporter;
import dev.highlander.lock.Key;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Agenda;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an agent's jobs with the same {@code same-machine} on one machine, because one job may leave a file for the next.
 *
 * <p>Each job is a singleton with a key of its own. One more singleton claims the <em>shared key</em>, which that setting names, and so
 * chooses the machine. This class starts that singleton's child, which does no work and has a grace without a limit.
 *
 * <ul>
 *   <li>The jobs claim their keys only while the shared key's child runs here. Elsewhere they stand still, but stay open, so that
 *       standbys answer requests and notice an overdue job.
 *   <li>That child ends only when all jobs have released their keys, so the shared key is released last.
 *   <li>If the shared key is lost, the jobs stop as if they had lost their own.
 * </ul>
 *
 * <p>{@link SharedKeyRunner} decides when the shared key leaves after a request, and where it goes after an outage.
 *
 * <p>So after a crash, the shared key is taken over first and then those of the jobs, and a tick may be two takeovers late. After an
 * outage, the jobs return to their machine if its agent reconnects before another may start them, unless that agent has restarted. The mail
 * about a move needs stored records.
 *
 * <p>An agent that can't run all the jobs yields to one that can. An agent whose file lacks {@code same-machine} may take single jobs. If a
 * request is cancelled, daemons and background work that are already stopping still end.
 */
public final class SameMachineGroup implements TermStart {
    private final Key key;
    private final List<RoleOwner> jobs = new CopyOnWriteArrayList<>();
    private volatile @Nullable RoleOwner shared;
    private volatile @Nullable SharedKeyRunner sharedKey;
    private volatile Placement placement = Placement.ANYWHERE;

    // Used on the decisions thread.
    private boolean beganAsLastResort;
    private @Nullable CompletableFuture<Exit> stopping;

    public SameMachineGroup(Key key) {
        this.key = key;
    }

    public Key key() {
        return key;
    }

    /** Says where the shared key should go. A change stops nothing. */
    public void place(Placement where) {
        placement = where;
        RoleOwner present = shared;
        if (present != null) {
            present.placementChanged();
        }
    }

    Placement placement() {
        return placement;
    }

    /** Called by the singleton of the shared key, and by that of each job, before it opens. */
    Role roleOf(RoleOwner member, Agenda decisions, SingletonReporter reporter) {
        if (!member.view().key().equals(key)) {
            return new FollowerRole(this, member);
        }
        SharedKeyRunner made = new SharedKeyRunner(this, member, decisions, reporter);
        sharedKey = made;
        return made;
    }

    void opened(RoleOwner member) {
        if (member.view().key().equals(key)) {
            shared = member;
        } else {
            jobs.add(member);
        }
    }

    /** A run reserves the shared key too, because the loss of that key would stop it. */
    @SuppressWarnings("ReferenceEquality")
    Reserver reserverFor(RoleOwner job) {
        RoleOwner present = shared;
        return present == null || present == job
                ? Reserver.NONE
                : present.view().term().map(HeldTerm::reserver).orElse(Reserver.NONE);
    }

    boolean isHere() {
        RoleOwner present = shared;
        return present != null && present.view().state() == State.RUNNING;
    }

    /**
     * Whether the balance may move the jobs. It usually must not, because one job may have left a file for the next. A job that
     * became unable to run during this term moves nothing either, since that is often a typo which will reach all machines.
     */
    boolean isMisplaced() {
        return beganAsLastResort && placement.isLastResort();
    }

    WindDown.Plan plan() {
        SharedKeyRunner present = sharedKey;
        return present == null ? WindDown.Plan.STAY : present.plan();
    }

    /** Whether {@code job} may claim its key and begin runs. */
    boolean admits(Key job) {
        return isHere() && plan().admits(job.toString());
    }

    /** Makes each job ask {@link #admits} again. */
    void admitJobs() {
        jobs.forEach(job -> job.standstillsChanged());
    }

    /** The open runs by their keys. The key of an agent has one job at most. */
    Map<String, WindDown.Run> openRuns() {
        Map<String, WindDown.Run> open = new HashMap<>();
        for (RoleOwner member : jobs) {
            for (OpenJob job : member.view().jobs()) {
                job.runsSince()
                        .ifPresent(began -> open.put(
                                member.view().key().toString(), new WindDown.Run(began, job.hasWaitingTick())));
            }
        }
        return open;
    }

    boolean isReleased() {
        return jobs.stream().allMatch(job -> job.view().state() == State.STANDBY);
    }

    boolean isIdle() {
        return jobs.stream()
                .filter(job -> job.view().state() != State.STANDBY)
                .flatMap(job -> job.view().jobs().stream())
                .allMatch(OpenJob::isIdle);
    }

    /** Called on the decisions thread, once {@code member} shows its new state. */
    @SuppressWarnings("ReferenceEquality")
    void changed(RoleOwner member) {
        if (member.view().state() == State.CLOSED) {
            jobs.remove(member);
        } else if (member == shared && isHere()) {
            beganAsLastResort = placement.isLastResort();
            admitJobs();
        }
        SharedKeyRunner present = sharedKey;
        if (present != null && (member == shared || isReleased())) {
            present.changed();
        }
        endIfReleased();
    }

    private void endIfReleased() {
        CompletableFuture<Exit> ended = stopping;
        if (ended != null && isReleased()) {
            stopping = null;
            ended.complete(Exit.stopped());
        }
    }

    @Override
    public Child start(Term term) {
        return new Jobs(Objects.requireNonNull(sharedKey));
    }

    @Override
    public boolean isPrompt() {
        return true;
    }

    /** The child of the shared key. */
    private final class Jobs implements Child {
        private final SharedKeyRunner role;
        private final CompletableFuture<Exit> ended = new CompletableFuture<>();

        Jobs(SharedKeyRunner role) {
            this.role = role;
        }

        @Override
        public CompletableFuture<Exit> ended() {
            return ended;
        }

        /** The grace has no limit, so only a loss sets a time for the kill. */
        @Override
        public void stop(StopReason why, long killBy) {
            for (RoleOwner job : jobs) {
                if (killBy != Long.MAX_VALUE && !ended.isDone()) {
                    job.events().lose(role.owner.events().loss());
                }
                job.standstillsChanged();
            }
            role.decisions.execute(
                    () -> { // after the events above, so no job still has a claim
                        stopping = ended;
                        endIfReleased();
                    });
        }

        @Override
        public void kill(StopReason why) {
            stop(why, 0);
        }

        @Override
        public boolean isPrompt() {
            return true;
        }
    }
}
