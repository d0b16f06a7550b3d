package dev.highlander.spring.internal.actuator;

import dev.highlander.Singleton;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The bean that follows the health of this instance. */
public final class LocksWatch extends NodeHealth {
    private final Set<Singleton> stopped = ConcurrentHashMap.newKeySet();
    private final Map<Singleton, String> ofBeans = new ConcurrentHashMap<>();
    private final Set<Key> switchedOff = ConcurrentHashMap.newKeySet();
    private volatile List<String> ofRefresh = List.of();

    public LocksWatch(Locks locks, Duration timeout) {
        super(locks, timeout);
    }

    /** Sets the problems of the latest refresh of the configuration. */
    public void refreshed(List<String> problems) {
        ofRefresh = problems;
    }

    /**
     * Lets the health show a bean that other code has stopped or started, or that has failed. Each periodic check of the bean
     * calls this. {@code hasStopped} means that the bean does not run although this instance has its key. {@code problem}
     * describes a bean that runs without the key, and null clears it.
     */
    public void beanChecked(Singleton singleton, boolean hasStopped, @Nullable String problem) {
        if (hasStopped) {
            stopped.add(singleton);
        } else {
            stopped.remove(singleton);
        }
        ofBeans.compute(singleton, (_, _) -> problem);
    }

    /** Notes whether the application has switched the schedules or the listener of {@code key} off. */
    public void switched(Key key, boolean isOff) {
        if (isOff) {
            switchedOff.add(key);
        } else {
            switchedOff.remove(key);
        }
    }

    /** The keys that are switched off on this instance, sorted. */
    public List<String> switchedOff() {
        return switchedOff.stream().map(Key::toString).sorted().toList();
    }

    public boolean hasStoppedBean(Singleton singleton) {
        return stopped.stream().anyMatch(each -> each.key().equals(singleton.key()));
    }

    @Override
    public List<String> problems(List<Singleton> singletons) {
        return Stream.of(super.problems(singletons), ofRefresh, ofBeans.values())
                .flatMap(Collection::stream)
                .toList();
    }
}
