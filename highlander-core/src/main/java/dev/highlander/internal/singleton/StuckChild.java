package dev.highlander.internal.singleton;

import dev.highlander.internal.reservation.OutageGrace;
import dev.highlander.internal.reservation.ReservedHold;
import dev.highlander.internal.supervisor.StopFailedException;
import dev.highlander.time.Time;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports a child that ignores its kill, and halts the JVM when the machine orders that. Use it on the decisions thread. */
final class StuckChild {
    private final SingletonRunner runner;
    private final SingletonMachine machine;
    private final JvmHalt halt;
    private final Time time;
    private long killCommandsAt = Long.MAX_VALUE;
    private long stopBeganAt;
    private @Nullable Runnable announcement;

    StuckChild(SingletonRunner runner, SingletonMachine machine, JvmHalt halt) {
        this.runner = runner;
        this.machine = machine;
        this.halt = halt;
        this.time = runner.locks().time();
    }

    void stopBegins() {
        stopBeganAt = time.nanos();
        announcement = null;
    }

    /** Sets the timer that kills the commands of this JVM ahead of a halt. */
    void watchCommands() {
        long at = halt.hasCommands() ? machine.killCommandsAt(time.nanos()) : Long.MAX_VALUE;
        ChildUnderTerm killed = runner.child();
        if (at == Long.MAX_VALUE || at == killCommandsAt || killed == null) {
            return;
        }
        killCommandsAt = at;
        runner.decisions().at(at, () -> {
            if (!killed.hasEnded() && machine.killCommandsAt(time.nanos()) == at) {
                halt.killCommands();
                runner.reporter().killingCommands();
            }
        });
    }

    void halt(@Nullable HaltReprieve reprieve) {
        ChildUnderTerm killed = runner.child();
        if (reprieve == null) {
            announce(); // a suspend may have brought the halt forward
        }
        if (runner.reserving.outageGrace.isEmpty()
                && stopFailure().filter(StopFailedException::isExit).isPresent()) {
            runner.decisions().at(StopRules.haltDuringExitAt(runner.deadBy(), time.nanos(), runner.lease()), halt::now);
        } else if (reprieve != null && killed != null) {
            haltLater(killed, reprieve);
        } else if (killed == null || !killed.hasEnded()) {
            halt.now();
        }
    }

    private void haltLater(ChildUnderTerm killed, HaltReprieve reprieve) {
        runner.decisions().at(Time.plus(time.nanos(), HaltReprieve.SLICE_NANOS), () -> {
            if (killed.hasEnded()) {
                return;
            }
            HaltReprieve.Verdict verdict = reprieve.decide(time.nanos(), killed.killedAt());
            if (verdict == HaltReprieve.Verdict.HALT) {
                halt.now();
                return;
            }
            haltLater(killed, reprieve); // first, because the warning may fail
            if (verdict == HaltReprieve.Verdict.WARN) {
                report(true, true);
            }
        });
    }

    void report(boolean lost, boolean halting) {
        ChildUnderTerm present = runner.child();
        String breakpoint = Debugger.OF_THIS_JVM.advice(lost);
        Optional<String> failure = stopFailure()
                .or(runner.tree::stopFailure)
                .map(Throwable::getMessage)
                .or(() -> Optional.ofNullable(present).flatMap(ChildUnderTerm::lackOfCarrier))
                .map(" "::concat);
        boolean wasFrozen = lost && failure.isEmpty() && hasFreezeCutOutageGrace();
        String advice = wasFrozen ? LogLines.FROZEN : runner.reserving.advice();
        String cause = lost && failure.isEmpty()
                ? LogLines.disturbed(runner.disturbances()) + breakpoint + " " + advice
                : breakpoint;
        String consequence = LogLines.fateOfKey(machine.isLost(), lost, halting) + cause;
        runner.reporter()
                .stuck(wasFrozen ? consequence : LogLines.stuck(runner.spec().id(), runner.whyStuck(), consequence));
        if (halting) {
            String why =
                    runner.key() + " lost its key and did not stop in time, and another node may be about to start it."
                            + failure.orElse(cause);
            announcement = () -> halt.prepare(why, thread -> present != null && present.owns(thread));
            announceShortlyBeforeHalt(present);
        }
    }

    /** A child can be stuck seconds before its halt, and often ends in that time, as after a cut-off. */
    private void announceShortlyBeforeHalt(@Nullable ChildUnderTerm stuck) {
        long at = machine.killCommandsAt(time.nanos());
        if (stuck == null || at == Long.MAX_VALUE) {
            announce();
            return;
        }
        runner.decisions().at(at, () -> {
            if (!stuck.hasEnded()) {
                announce();
            }
        });
    }

    private void announce() {
        Runnable pending = announcement;
        announcement = null;
        if (pending != null) {
            pending.run();
        }
    }

    private boolean hasFreezeCutOutageGrace() {
        long awakeNanos = time.nanos() - stopBeganAt - runner.disturbances().late();
        Optional<OutageGrace> grace = runner.reserving.outageGrace;
        Optional<ReservedHold> hold = runner.reservedHold();
        return grace.isPresent() && hold.isPresent() && grace.get().hasExpiredEarly(hold.get(), awakeNanos);
    }

    private Optional<StopFailedException> stopFailure() {
        ChildUnderTerm present = runner.child();
        return present == null ? Optional.empty() : present.stopFailure();
    }
}
