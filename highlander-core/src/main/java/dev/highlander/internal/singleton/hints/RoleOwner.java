package dev.highlander.internal.singleton.hints;

import dev.highlander.Standstill;
import dev.highlander.internal.singleton.HintEvents;
import dev.highlander.internal.singleton.SingletonView;
import java.util.Optional;

/** One singleton, as its {@link Role} and its {@link SameMachineGroup} see it. */
interface RoleOwner {
    SingletonView view();

    HintEvents events();

    /** The drain or pause that applies to it. */
    Optional<Standstill> standstill();

    /** Makes it ask its role again whether it may run. */
    void standstillsChanged();

    void placementChanged();

    /** Leaves the key to other nodes for that long. Call this on the decisions thread. */
    void defer(long nanos);
}
