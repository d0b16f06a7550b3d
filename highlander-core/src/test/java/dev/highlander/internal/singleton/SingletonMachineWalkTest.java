package dev.highlander.internal.singleton;

import static dev.highlander.internal.singleton.MachineBench.LEASE;
import static dev.highlander.internal.singleton.MachineBench.MARGIN;
import static dev.highlander.internal.singleton.MachineBench.NEVER;
import static dev.highlander.internal.singleton.MachineBench.SECOND;
import static dev.highlander.internal.singleton.MachineBench.STOP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Reason;
import dev.highlander.State;
import dev.highlander.internal.singleton.SingletonMachine.Action;
import dev.highlander.internal.singleton.SingletonMachine.Event;
import dev.highlander.internal.singleton.SingletonMachine.Next;
import dev.highlander.internal.singleton.SingletonMachine.Policy;
import dev.highlander.lock.Loss;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Random walks: whatever a lock service that keeps its word, a child and a user do, in whatever order and at whatever
 * time, what the machine promises holds after each step. A walk's number replays it.
 */
class SingletonMachineWalkTest {
    private static final int WALKS = Boolean.getBoolean("highlander.thorough") ? 20_000 : 2_000;
    private static final String NOT_BESIDE_SUCCESSOR = "no handler is woken while its successor may run";
    private static final String ONLY_AFTER_GRACE = "a cut-off only after the loss and the outage grace";
    private static final String ONLY_BEFORE_A_HALT = "a cut-off only where a halt would follow";
    private static final List<Loss> LOSSES = List.of(Loss.values());

    @Test
    void whatever_comes_in_whatever_order_the_promises_hold() {
        Map<State, Integer> seen = new EnumMap<>(State.class);
        int restartsInPlace = 0;
        int restartsAfterFailure = 0;
        int silences = 0;
        int cutOffs = 0;
        for (int number = 0; number < WALKS; number++) {
            Walk walk = new Walk(number, null);
            try {
                walk.run();
            } catch (Throwable t) {
                throw new AssertionError("walk " + number + " after " + walk.trace, t);
            }
            restartsInPlace += walk.restartsInPlace;
            restartsAfterFailure += walk.restartsAfterFailure;
            silences += walk.silences;
            cutOffs += walk.cutOffs;
            walk.seen.forEach((state, count) -> seen.merge(state, count, Integer::sum));
        }
        for (State state : State.values()) {
            assertThat(seen.getOrDefault(state, 0)).as("visits of %s", state).isGreaterThan(WALKS / 100);
        }
        assertThat(restartsInPlace).as("restarts in place").isGreaterThan(WALKS / 100);
        assertThat(silences).as("silent children").isGreaterThan(WALKS / 100);
        assertThat(cutOffs).as("children that were cut off").isGreaterThan(WALKS / 100);
        assertThat(restartsAfterFailure)
                .as("silent or broken children restarted in place")
                .isGreaterThan(WALKS / 100);
    }

    @Test
    void each_mutant_of_the_cut_off_breaks_its_promise() {
        for (CutOffMutant mutant : CutOffMutant.values()) {
            assertThatThrownBy(() -> IntStream.range(0, WALKS).forEach(number -> new Walk(number, mutant).run()))
                    .as("%s", mutant)
                    .hasMessageContaining(mutant.promise);
        }
    }

    /** Machines that lack one condition of rule G8. Each also cuts the child off with a kill for which its predicate holds. */
    private enum CutOffMutant {
        CUTS_AFTER_DEADLINE(NOT_BESIDE_SUCCESSOR, walk -> walk.policy.halt() && walk.machine.isLosing()),
        CUTS_IN_GRACE(ONLY_AFTER_GRACE, walk -> walk.policy.halt() && walk.lost && !walk.machine.isLosing()),
        CUTS_WITHOUT_HALT(ONLY_BEFORE_A_HALT, walk -> !walk.policy.halt() && walk.machine.isLosing());

        final String promise;

        @SuppressWarnings("ImmutableEnumChecker") // it has no state
        private final Predicate<Walk> cuts;

        CutOffMutant(String promise, Predicate<Walk> cuts) {
            this.promise = promise;
            this.cuts = cuts;
        }

        List<Action> mutate(List<Action> actions, Walk walk) {
            boolean adds = cuts.test(walk)
                    && !walk.isCutOff
                    && actions.stream().anyMatch(each -> each instanceof Action.KillChild)
                    && actions.stream().noneMatch(each -> each instanceof Action.CutOffChild);
            return adds
                    ? Stream.concat(actions.stream(), Stream.of(new Action.CutOffChild(NEVER)))
                            .toList()
                    : actions;
        }
    }

    /** What the child does; it is asked to stop, killed, and gone. */
    private enum Phase {
        NONE,
        STARTING,
        RUNNING
    }

    private static final class Walk {
        private final Random random;
        private final SingletonMachine machine;
        private final Policy policy;
        private final CutOffMutant mutant;
        /** Ticks come when they are due; the machine is never suspended. */
        private final boolean prompt;
        /** The child ignores stops and kills. */
        private final boolean undead;
        /** The time to stop after a loss, for which the key is reserved; zero for none. */
        private final long outageGrace;

        private final Map<State, Integer> seen = new EnumMap<>(State.class);
        private final Deque<Object> trace = new ArrayDeque<>();

        private long now;
        private State state = State.STANDBY;
        private boolean over;

        // The lock service.
        private boolean queued;
        private boolean mayRace;
        private boolean holding;
        private boolean startableTold;
        private boolean lostTold;
        private long deadBy = NEVER;
        private LeaseDisturbances disturbances = new LeaseDisturbances();
        private long leap;
        private long steps;
        /** The end of the lease in true time, which no step of the wall clock moves. */
        private long trulyDeadBy = NEVER;

        private int grants;
        private int releases;

        // The child.
        private Phase child = Phase.NONE;
        private boolean lost;
        private long lostDeadBy;
        private long graceEnd = Long.MIN_VALUE;
        private boolean stopped;
        private boolean stopIsForGood;
        private long heardAt;
        private long asideUntil = Long.MIN_VALUE;
        private boolean standstill;
        private long deferredUntil = Long.MIN_VALUE;
        private long killAt;
        private boolean killed;
        private boolean isCutOff;
        private int cutOffs;
        private boolean halted;
        private long endsAt = NEVER;
        private int restartsInPlace;
        private int restartsAfterFailure;
        private int silences;

        Walk(int number, CutOffMutant mutant) {
            this.mutant = mutant;
            random = new Random(number);
            for (int i = 0; i < 3; i++) {
                random.nextInt(); // neighbouring seeds begin alike
            }
            long[] graces = {0, 1, SECOND, 5 * SECOND, NEVER};
            policy = new Policy(
                    graces[random.nextInt(graces.length)],
                    STOP,
                    MARGIN,
                    random.nextBoolean(),
                    (exit, ranFor, now) -> switch (random.nextInt(6)) {
                        case 0 -> new Next.Over(random.nextBoolean());
                        case 1 -> new Next.Later(random.nextInt(3) * SECOND);
                        case 2 -> new Next.Aside(random(10 * SECOND));
                        default -> new Next.InPlace();
                    },
                    random.nextInt(3) > 0 ? NEVER : SECOND + random(8 * SECOND),
                    nanos -> new TimeoutException(),
                    0);
            machine = new SingletonMachine(policy);
            prompt = random.nextInt(4) > 0;
            undead = random.nextInt(4) == 0;
            outageGrace = random.nextInt(3) == 0 ? STOP + random(20 * SECOND) : 0;
            now = random.nextInt(10) * SECOND;
        }

        void run() {
            step(new Event.Wake());
            int steps = 20 + random.nextInt(60);
            for (int i = 0; i < steps; i++) {
                anything();
            }
            step(new Event.Close(StopReason.SHUTDOWN, random.nextBoolean() ? NEVER : now + random(5 * SECOND)));
            while (child != Phase.NONE) {
                pass(random(5 * SECOND));
                if (random.nextInt(3) == 0) {
                    childEnds(exit());
                }
            }
            assertThat(machine.state()).as("the end").isEqualTo(State.CLOSED);
            assertThat(over).as("told that it is over").isTrue();
            assertThat(queued).as("still queued").isFalse();
            assertThat(holding).as("still held").isFalse();
            assertThat(releases).as("one release for each grant").isEqualTo(grants);
            for (int i = 0; i < 5; i++) {
                pass(random(20 * SECOND));
                step(new Event.Close(StopReason.SHUTDOWN, 0));
                step(new Event.StepDown(now));
            }
            if (mayRace) {
                grant();
                assertThat(releases).isEqualTo(grants);
            }
        }

        private void anything() {
            switch (random.nextInt(20)) {
                case 0, 1, 2, 3 -> pass(random(2 * SECOND));
                case 4 -> pass(random(20 * SECOND));
                case 5, 6, 7 -> {
                    if (queued && !holding) {
                        grant();
                    } else if (mayRace && !queued) {
                        grant();
                    }
                }
                case 8, 9, 10 -> {
                    if (holding && !startableTold && !lostTold) {
                        startableTold = true;
                        step(new Event.Startable());
                    }
                }
                case 11, 12 -> {
                    if (child == Phase.STARTING) {
                        child = Phase.RUNNING;
                        heardAt = now;
                        step(new Event.Started(
                                random.nextBoolean() ? OptionalLong.of(25 * SECOND) : OptionalLong.empty()));
                    }
                }
                case 13, 14 -> confirm();
                case 15 -> {
                    if (child != Phase.NONE) {
                        heardAt = now;
                        step(new Event.Progressed(now));
                    }
                }
                case 16 -> {
                    if (holding && !lostTold) {
                        lostTold = true;
                        boolean isReserved = deadBy != NEVER && !lost;
                        if (isReserved) { // outlast may limit the reservation to less than the grace
                            long reserved = random(2 * outageGrace);
                            deadBy += reserved;
                            trulyDeadBy += reserved;
                            graceEnd = now + outageGrace;
                        }
                        step(new Event.Lost(LOSSES.get(random.nextInt(LOSSES.size())), isReserved ? outageGrace : 0));
                    }
                }
                case 17 -> {
                    if (child != Phase.NONE && random.nextInt(4) == 0) {
                        step(new Event.ChildStateUnknown(new IllegalStateException()));
                    } else if (child != Phase.NONE && random.nextBoolean()) {
                        childEnds(exit());
                    }
                }
                case 18 -> {
                    if (random.nextInt(3) == 0) {
                        step(new Event.StepDown(now + random(10 * SECOND)));
                    } else if (random.nextInt(3) == 0) {
                        step(new Event.Standstill(!standstill));
                    } else if (random.nextInt(3) == 0) {
                        step(new Event.Deferral(now + random(5 * SECOND) - SECOND));
                    } else if (!prompt && holding && deadBy != NEVER) {
                        leap();
                    }
                }
                default -> {
                    if (random.nextInt(8) == 0) {
                        step(new Event.Close(
                                StopReason.SHUTDOWN, random.nextBoolean() ? NEVER : now + random(5 * SECOND)));
                    }
                }
            }
        }

        /** A suspend or a step of the wall clock, or several of them and checks before the machine looks again. */
        private void leap() {
            do {
                long by = random(random.nextBoolean() ? SECOND : 20 * SECOND);
                leap += by;
                deadBy -= by;
                if (random.nextBoolean()) {
                    steps += by;
                } else {
                    trulyDeadBy -= by;
                }
                if (!lostTold && random.nextInt(4) == 0) {
                    extend();
                }
            } while (random.nextInt(3) == 0);
            step(new Event.Wake());
        }

        private void extend() {
            deadBy = Math.max(deadBy, now - random(2 * SECOND) + LEASE);
            trulyDeadBy = Math.max(trulyDeadBy, deadBy);
        }

        /** A step leaves the time of one stop. */
        private long endBy() {
            return deadBy == NEVER
                    ? NEVER
                    : Math.max(deadBy, Math.min(deadBy + disturbances.stepped(), now + STOP + MARGIN));
        }

        private long random(long below) {
            return (long) (random.nextDouble() * below);
        }

        private void grant() {
            grants++;
            holding = true;
            startableTold = false;
            lostTold = false;
            lost = false;
            graceEnd = Long.MIN_VALUE;
            mayRace = false;
            deadBy = random.nextInt(10) == 0 ? NEVER : now - random(SECOND) + LEASE;
            trulyDeadBy = deadBy;
            disturbances = new LeaseDisturbances();
            step(new Event.Granted());
        }

        private void confirm() {
            if (holding && !lostTold && deadBy != NEVER) {
                extend();
                if (random.nextBoolean()) {
                    step(new Event.Wake());
                }
            }
        }

        private Exit exit() {
            return switch (random.nextInt(3)) {
                case 0 -> Exit.completed();
                case 1 -> Exit.failed(new IllegalStateException());
                default -> Exit.notStarted(new IllegalStateException());
            };
        }

        private void childEnds(Exit exit) {
            child = Phase.NONE;
            endsAt = NEVER;
            step(new Event.Ended(exit));
        }

        /** Time passes; what is due meanwhile happens, and ticks come in time or at the end only. */
        private void pass(long span) {
            long until = now + span;
            while (prompt || endsAt <= until) {
                long due = prompt ? Math.min(endsAt, Math.max(now, machine.wakeAt(deadBy))) : endsAt;
                if (due > until) {
                    break;
                }
                now = due;
                if (child != Phase.NONE && now >= endsAt) {
                    childEnds(Exit.completed());
                } else {
                    step(new Event.Wake());
                }
            }
            now = until;
            step(new Event.Wake());
        }

        private void lose() {
            if (!lost) {
                lost = true;
                lostDeadBy = endBy();
            }
        }

        private void step(Event event) {
            trace.add(List.of(event, now, deadBy));
            while (trace.size() > 30) {
                trace.removeFirst();
            }
            boolean wasQueued = queued;
            if (event instanceof Event.StepDown stepDown) {
                asideUntil = Math.max(asideUntil, stepDown.until());
            }
            if (event instanceof Event.Standstill change) {
                standstill = change.begins();
            }
            if (event instanceof Event.Deferral deferral) {
                deferredUntil = deferral.until();
            }
            stopIsForGood |= event instanceof Event.Close;
            if (event instanceof Event.ChildStateUnknown) { // killed without being asked
                killAt = stopped ? Math.min(killAt, now) : now;
                stopped = true;
            }
            boolean wasOver = over;
            long law = deadBy;
            disturbances.recordDeadline(deadBy, leap, steps, 0);
            check(deadBy == NEVER || deadBy + disturbances.stepped() <= trulyDeadBy, "no time beyond the true lease");
            if (event instanceof Event.Lost) {
                lose();
            }
            List<Action> actions = machine.on(event, now, deadBy, disturbances.stepped());
            if (mutant != null) {
                actions = mutant.mutate(actions, this);
            }
            trace.add(actions);
            if (wasOver) {
                boolean raced = event instanceof Event.Granted;
                check(
                        actions.equals(raced ? List.of(new Action.Release(Reason.STOPPED)) : List.of()),
                        "nothing after the end");
            }
            if (law != NEVER && now >= law - STOP - MARGIN && child != Phase.NONE) {
                lose();
            }
            for (Action action : actions) {
                perform(action, event, law);
            }
            check(machine.state() == state, "no change untold");
            if (event instanceof Event.Granted && !wasQueued) {
                check(!holding, "a grant that raced with a withdrawal is released");
            }
            watch();
        }

        private void perform(Action action, Event event, long law) {
            if (action instanceof Action.Claim) {
                check(!queued, "one claim at a time");
                check(!standstill, "no claim during a standstill");
                check(now >= deferredUntil, "no claim while another node comes first");
                check(!holding, "no claim while holding");
                check(child == Phase.NONE, "no claim beside a child");
                queued = true;
                mayRace = false; // a grant to the earlier claim is not for this one
            } else if (action instanceof Action.Withdraw) {
                check(queued, "only what is queued is withdrawn");
                queued = false;
                mayRace = !holding && random.nextInt(3) == 0;
            } else if (action instanceof Action.StartChild) {
                check(child == Phase.NONE, "one child at a time");
                check(!standstill, "no start during a standstill");
                check(
                        event instanceof Event.Startable
                                || (event instanceof Event.Ended && !stopIsForGood && asideUntil <= now),
                        "a start only when startable, or again when nothing but its own failure has stopped the one before");
                check(holding && startableTold && !lostTold, "a start under a present hold");
                check(law == NEVER || now < law - STOP - MARGIN, "a start with time for its stop");
                child = Phase.STARTING;
                check(!lost, "no start under a lost hold");
                restartsInPlace += event instanceof Event.Ended ? 1 : 0;
                restartsAfterFailure += event instanceof Event.Ended && stopped ? 1 : 0;
                stopped = false;
                stopIsForGood = false;
                heardAt = now;
                killed = false;
                isCutOff = false;
                halted = false;
            } else if (action instanceof Action.StopChild stop) {
                check(child != Phase.NONE, "only a child is stopped");
                check(!killed, "no stop after the kill");
                check(!stopped || stop.killAt() <= killAt, "a stop never slows down");
                check(
                        stopped || stop.why() != StopReason.NO_PROGRESS || now - heardAt >= policy.progressNanos(),
                        "no child is silent before its time");
                silences += !stopped && stop.why() == StopReason.NO_PROGRESS ? 1 : 0;
                stopped = true;
                stopIsForGood |= stop.why() != StopReason.NO_PROGRESS;
                killAt = stop.killAt();
                if (!undead && random.nextBoolean()) {
                    endsAt = Math.min(endsAt, now + random(10 * SECOND));
                }
            } else if (action instanceof Action.KillChild) {
                check(child != Phase.NONE, "only a child is killed");
                check(stopped, "a stop before the kill");
                check(now >= killAt, "no kill before its time");
                check(!killed || event instanceof Event.Started, "one kill, and one more when it has started");
                if (!killed && !undead) {
                    endsAt = Math.min(endsAt, now + random(STOP / 5));
                }
                killed = true;
            } else if (action instanceof Action.CutOffChild cut) {
                long haltAt = Math.min(lostDeadBy, endBy()) - MARGIN;
                check(policy.halt(), ONLY_BEFORE_A_HALT);
                check(child != Phase.NONE && isUrgent(), ONLY_AFTER_GRACE);
                check(lostDeadBy != NEVER && now < haltAt, NOT_BESIDE_SUCCESSOR);
                check(!isCutOff && cut.haltAt() == haltAt, "one cut-off, which knows its deadline");
                isCutOff = true;
                cutOffs++;
            } else if (action instanceof Action.Stuck stuck) {
                check(killed, "stuck after the kill");
                boolean isUrgent = isUrgent();
                check(stuck.lost() == isUrgent, "stuck says whether the key is lost, and no outage grace is left");
                check(stuck.halting() == (isUrgent && policy.halt()), "stuck says whether a halt follows");
            } else if (action instanceof Action.Halt) {
                check(
                        policy.halt() && lost && child != Phase.NONE && killed && state == State.STUCK,
                        "a halt for a stuck child whose key is lost");
                check(!halted, "one halt");
                halted = true;
            } else if (action instanceof Action.Release) {
                check(child == Phase.NONE, "no release under a child");
                check(holding, "only what is held is released");
                releases++;
                holding = false;
                deadBy = NEVER;
            } else if (action instanceof Action.Changed changed) {
                check(changed.from() == state, "a change begins where the last ended");
                check(state != State.CLOSED, "closed is final");
                boolean backToLife = changed.to() == State.STARTING || changed.to() == State.RUNNING;
                check(!(backToLife && stopped && child != Phase.NONE), "no stop is taken back");
                state = changed.to();
                seen.merge(state, 1, Integer::sum);
            } else if (action instanceof Action.Over) {
                check(!over, "over once");
                check(state == State.CLOSED, "over when closed");
                over = true;
            }
        }

        private boolean isUrgent() {
            return lost && now >= Math.min(graceEnd, Math.min(lostDeadBy, endBy()) - STOP - MARGIN);
        }

        /** What holds whenever the machine has been asked. */
        private void watch() {
            check(state.hasChild() == (child != Phase.NONE), "a child in the states that have one");
            check(holding == (state.hasChild() || state == State.SETTLING), "a hold in the states that have one");
            check(machine.wakeAt(deadBy) > now, "the next tick in the future");
            check(!standstill || stopped || child == Phase.NONE, "what runs is stopped at a standstill");
            check(!standstill || !queued || child != Phase.NONE, "nothing is wanted during a standstill");
            check(
                    now >= deferredUntil || !queued || child != Phase.NONE,
                    "nothing is wanted while another node comes first");
            check(
                    !prompt || child == Phase.NONE || stopped || now - heardAt < policy.progressNanos(),
                    "a silent child is stopped in time");
            if (child == Phase.NONE) {
                return;
            }
            if (lost) {
                lostDeadBy = Math.min(lostDeadBy, endBy());
                check(stopped, "what is lost is stopped");
            }
            long law = lost ? lostDeadBy : deadBy;
            if (law == NEVER) {
                return;
            }
            check(stopped || now < law - STOP - MARGIN, "a stop in time");
            check(killed || now < law - MARGIN - STOP / 5, "a kill in time");
            check(!policy.halt() || halted || now < law - MARGIN, "a halt in time");
            check(killed || !isCutOff, "no cut-off without a kill");
            check(
                    isCutOff || !(policy.halt() && killed && isUrgent() && now < law - MARGIN),
                    "a cut-off as soon as it is allowed");
            if (prompt && !undead) {
                check(now < law, "dead in time");
            }
            if (halted && prompt) {
                check(now >= law - MARGIN, "no halt before its time");
            }
        }

        private static void check(boolean holds, String what) {
            if (!holds) {
                throw new AssertionError("broken: " + what);
            }
        }
    }
}
