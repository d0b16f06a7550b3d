package dev.highlander.cli.run;

import dev.highlander.cli.log.Narrator;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Locks;
import java.util.function.BooleanSupplier;

/**
 * Follows the connection of a run or an agent to its lock service. Each condition goes to the log,
 * systemd and the {@link FirstConnection}. This object's monitor keeps the conditions in order. It guards nothing else, because a
 * signal must not wait for a listener.
 */
public final class ConnectionWatch {
    private final ConditionNarrator log;
    private final ServiceManager manager;
    private final BooleanSupplier isEnding;

    /** Once the process {@code isEnding}, nothing more is logged, because a cancelled attempt may still report its failure. */
    public ConnectionWatch(Narrator narrator, ServiceManager manager, BooleanSupplier isEnding) {
        this.log = new ConditionNarrator(narrator);
        this.manager = manager;
        this.isEnding = isEnding;
    }

    /** Starts to listen, and starts the timeout. Synchronized, so that the condition that it reads can't overwrite a newer one. */
    public synchronized void follow(Locks locks, FirstConnection first) {
        var _ = locks.listen(condition -> hear(locks, condition, first));
        hear(locks, locks.condition(), first);
        first.begin();
    }

    private synchronized void hear(Locks locks, Condition condition, FirstConnection first) {
        if (!isEnding.getAsBoolean()) {
            log.condition(condition);
            log.warnings(locks.problems().stream().skip(1).toList());
        }
        manager.condition(condition);
        first.condition(condition, condition.problem().filter(locks::mayPass).isPresent());
    }
}
