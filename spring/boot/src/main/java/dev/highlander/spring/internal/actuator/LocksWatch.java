package dev.highlander.spring.internal.actuator;

import dev.highlander.Singleton;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.lock.Locks;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The bean that follows the health of this instance. */
public final class LocksWatch extends NodeHealth {
    private volatile List<String> ofRefresh = List.of();

    public LocksWatch(Locks locks, Duration patience) {
        super(locks, patience);
    }

    /** Sets the problems of the latest refresh of the configuration. */
    public void refreshed(List<String> problems) {
        ofRefresh = problems;
    }

    @Override
    public List<String> problems(List<Singleton> singletons) {
        return Stream.concat(super.problems(singletons).stream(), ofRefresh.stream())
                .toList();
    }
}
