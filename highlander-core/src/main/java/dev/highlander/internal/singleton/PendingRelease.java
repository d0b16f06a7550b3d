package dev.highlander.internal.singleton;

import dev.highlander.internal.singleton.SingletonMachine.Action;
import dev.highlander.internal.singleton.StopRules.CleanUp;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The release of a key, which waits for its steps of clean-up, one after the other. All later actions wait behind it. That delays no stop,
 * because there is no child meanwhile. Use it on the decisions thread.
 */
final class PendingRelease implements Runnable {
    private final SingletonRunner runner;
    private final Iterator<CleanUp> steps;
    private final List<Action> postponedActions = new ArrayList<>();
    private boolean isDone;

    PendingRelease(SingletonRunner runner, Action release, List<CleanUp> steps) {
        this.runner = runner;
        this.steps = steps.iterator();
        postponedActions.add(release);
    }

    /** Takes the next steps until one has to wait. That step calls this method again when it is over. */
    @Override
    public void run() {
        try {
            while (steps.hasNext()) {
                if (isDone || runner.awaits(steps.next(), this)) {
                    return;
                }
            }
        } catch (Throwable t) {
            runner.reporter().broken(postponedActions.get(0), t);
        }
        releaseNow();
    }

    /** Queues {@code action} behind the release. Returns false if the release is over. */
    boolean tryPostpone(Action action) {
        return !isDone && postponedActions.add(action);
    }

    /** Releases the key now, without the remaining steps. */
    void releaseNow() {
        if (!isDone) {
            isDone = true;
            for (Action action : postponedActions) {
                runner.tryToPerform(action);
            }
        }
    }
}
