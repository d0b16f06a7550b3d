package dev.highlander;

import dev.highlander.internal.reservation.Reservation;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.SupervisorSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.testkit.ManualTime;
import java.time.Duration;

/** A {@link Stage} whose node reserves its keys, and halts if a child does not stop. */
final class ReservingStage {
    private final Stage stage = Stage.simpleWithLease();
    final ManualTime time = stage.time;
    final FakeLocks locks = stage.locks.automatic();
    final Stage.Halts halts = stage.halts;
    final ReservingLocks shelf = new ReservingLocks();
    final Highlander node = Highlander.with(shelf.around(locks))
            .withoutShutdownHook()
            .whenStuck(WhenStuck.HALT)
            .halt(halts);

    Stage.Puppets puppets() {
        return stage.puppets();
    }

    /** Starts an application's outermost supervisor, and does not wait for it. */
    Child startRoot(SupervisorSpec root) throws Exception {
        return ChildSpec.tree("app", root).start().start(time);
    }

    Reservation record() {
        return Reservation.stored(Stage.KEY, shelf.records.getOrDefault(Reservation.idOf(Stage.KEY), ""));
    }

    /** Returns at the moment when the stop must begin. */
    void cutOff() {
        shelf.isAway = true;
        locks.cutOff();
        time.advance(Duration.ofNanos(stage.hold().deadBy() - time.nanos()).minusSeconds(4));
    }

    void reconnect() {
        shelf.isAway = false;
        locks.reconnect();
    }
}
