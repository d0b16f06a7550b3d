package dev.highlander.internal.singleton;

import dev.highlander.internal.reservation.Reserver;
import dev.highlander.internal.reservation.ReservingClaimant;
import dev.highlander.internal.singleton.SingletonMachine.Action;
import dev.highlander.internal.supervisor.TreeScope;

/**
 * The features that follow a runner, although safety does not depend on them: requests, placement, location and the pod label. They answer
 * through {@link HintEvents}. Each method must return at once.
 */
public interface Hints {
    /** Runs {@code start} once the child may start, as far as these features are concerned. */
    void beforeStart(Runnable start);

    /** Called on the decisions thread, while the view still shows the old state and child. */
    void beforeChange(Action.Changed changed);

    /** Called on the decisions thread, once the view shows the new state. */
    void afterChange(Action.Changed changed);

    void reservationChanged();

    void locationChanged();

    /** See {@link ReservingClaimant#sharedKey}. */
    Reserver sharedKey();

    boolean hasLabel();

    /**
     * Takes the label off this pod. Returns false if it is off already. Otherwise {@code then} runs on the decisions thread after the
     * removal, or after a tenth of the lease if that comes first.
     */
    boolean awaitsRemovalOfLabel(Runnable then);

    void close();

    /** Keeps a failed singleton in the status until the supervisor of {@code scope} restarts it or shuts down. */
    void reportUntilRestart(TreeScope scope);
}
