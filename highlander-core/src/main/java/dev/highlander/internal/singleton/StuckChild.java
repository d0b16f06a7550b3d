package dev.highlander.internal.singleton;

import dev.highlander.internal.reservation.OutageGrace;
import dev.highlander.internal.reservation.ReservedHold;
import dev.highlander.internal.singleton.StuckReport.Fate;
import dev.highlander.internal.supervisor.StopFailedException;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reports a child that ignores its kill, and halts the JVM when the machine orders that. Use it on the decisions thread.
 *
 * <p>A halt first kills every command of the JVM, 250 ms before it is due with a lease of 10 s. If the stuck child still ends in time, the
 * JVM goes on, and the commands count as failed. If no time is left, as after a freeze, the kill delays the halt by at most 500 ms. If an
 * overloaded machine can't list its processes in that time, descendants may survive. On Linux, that affects only processes whose parent has
 * ended, or that are just starting.
 *
 * <p>After a freeze, a child gets at least 50 ms from its own interrupt, which pass only while the process is awake. They also wait for the
 * abort of a JDBC call that runs in place on HikariCP. If the interrupt or that abort blocks, the JVM halts after 0.1 leases of running
 * time.
 */
final class StuckChild {
    private final SingletonView view;
    private final Agenda decisions;
    private final StuckReport.Listener listener;
    private final LongUnaryOperator lastCallAt;
    private final JvmHalt halt;
    private final Time time;
    private long killCommandsAt = Long.MAX_VALUE;
    private long stopBeganAt;
    private @Nullable Consumer<String> dump;
    private @Nullable Runnable announcement;

    /** {@code lastCallAt} is {@link SingletonMachine#killCommandsAt}: a moment shortly before the halt, as seen from a given time. */
    StuckChild(
            SingletonView view,
            Agenda decisions,
            JvmHalt halt,
            StuckReport.Listener listener,
            LongUnaryOperator lastCallAt) {
        this.view = view;
        this.decisions = decisions;
        this.halt = halt;
        this.listener = listener;
        this.lastCallAt = lastCallAt;
        this.time = view.locks().time();
    }

    void stopBegins() {
        stopBeganAt = time.nanos();
        dump = null;
        announcement = null;
    }

    /** Collects the stacks of a child that has survived its kill, if a halt is ahead. It may count as stuck only 0.4 s before that. */
    void afterKill() {
        ChildUnderTerm killed = view.child;
        if (killed != null && !killed.hasEnded() && lastCallAt.applyAsLong(time.nanos()) != Long.MAX_VALUE) {
            var _ = preparedDump(killed);
        }
    }

    private Consumer<String> preparedDump(@Nullable ChildUnderTerm stuck) {
        if (dump == null) {
            dump = halt.prepare(thread -> stuck != null && stuck.owns(thread));
        }
        return dump;
    }

    /** Sets the timer that kills the commands of this JVM ahead of a halt. */
    void watchCommands() {
        long at = halt.hasCommands() ? lastCallAt.applyAsLong(time.nanos()) : Long.MAX_VALUE;
        ChildUnderTerm killed = view.child;
        if (at == Long.MAX_VALUE || at == killCommandsAt || killed == null) {
            return;
        }
        killCommandsAt = at;
        decisions.at(at, () -> {
            if (!killed.hasEnded() && lastCallAt.applyAsLong(time.nanos()) == at) {
                halt.killCommands();
                listener.killingCommands();
            }
        });
    }

    void halt(@Nullable HaltReprieve reprieve, LeaseDisturbances disturbances) {
        ChildUnderTerm killed = view.child;
        if (reprieve == null) {
            announce(); // a suspend may have brought the halt forward
        }
        if (view.reserving.outageGrace().isEmpty()
                && stopFailure().filter(StopFailedException::isExit).isPresent()) {
            decisions.at(StopRules.haltDuringExitAt(view.deadBy(), time.nanos(), view.lease()), halt::now);
        } else if (reprieve != null && killed != null) {
            haltLater(killed, reprieve, disturbances);
        } else if (killed == null || !killed.hasEnded()) {
            halt.now();
        }
    }

    private void haltLater(ChildUnderTerm killed, HaltReprieve reprieve, LeaseDisturbances disturbances) {
        decisions.at(Time.plus(time.nanos(), HaltReprieve.SLICE_NANOS), () -> {
            if (killed.hasEnded()) {
                return;
            }
            HaltReprieve.Verdict verdict = reprieve.decide(time.nanos(), killed.killedAt());
            if (verdict == HaltReprieve.Verdict.HALT) {
                halt.now();
                return;
            }
            haltLater(killed, reprieve, disturbances); // first, because the warning may fail
            if (verdict == HaltReprieve.Verdict.WARN) {
                report(Fate.JVM_HALTS, disturbances);
            }
        });
    }

    void report(Fate fate, LeaseDisturbances disturbances) {
        ChildUnderTerm present = view.child;
        Optional<String> obstacle = stopFailure()
                .or(view.stuckChildren::stopFailure)
                .map(Throwable::getMessage)
                .or(() -> Optional.ofNullable(present).flatMap(ChildUnderTerm::lackOfCarrier));
        boolean wasFrozen = fate.isOutOfTime() && obstacle.isEmpty() && hasFreezeCutOutageGrace(disturbances);
        StuckReport report = new StuckReport(
                fate, view.whyStuck(), obstacle, wasFrozen, view.reserving.advice(view.reservedHold()), disturbances);
        listener.stuck(report);
        if (fate == Fate.JVM_HALTS) {
            String why = listener.describeHalt(report);
            Consumer<String> prepared = preparedDump(present);
            announcement = () -> prepared.accept(why);
            announceShortlyBeforeHalt(present);
        }
    }

    /** A child can be stuck seconds before its halt, and often ends in that time, as after a cut-off. */
    private void announceShortlyBeforeHalt(@Nullable ChildUnderTerm stuck) {
        long at = lastCallAt.applyAsLong(time.nanos());
        if (stuck == null || at == Long.MAX_VALUE) {
            announce();
            return;
        }
        decisions.at(at, () -> {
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

    private boolean hasFreezeCutOutageGrace(LeaseDisturbances disturbances) {
        long awakeNanos = time.nanos() - stopBeganAt - disturbances.late();
        Optional<OutageGrace> grace = view.reserving.outageGrace();
        Optional<ReservedHold> hold = view.reservedHold();
        return grace.isPresent() && hold.isPresent() && grace.get().hasExpiredEarly(hold.get(), awakeNanos);
    }

    private Optional<StopFailedException> stopFailure() {
        ChildUnderTerm present = view.child;
        return present == null ? Optional.empty() : present.stopFailure();
    }
}
