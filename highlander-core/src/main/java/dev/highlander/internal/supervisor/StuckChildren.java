package dev.highlander.internal.supervisor;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.annotation.concurrent.GuardedBy;

/** Knows which children of a tree have not stopped in time, by their paths. Any thread may call it. */
public final class StuckChildren {
    /** Keeps the text short enough for a message to other nodes. */
    private static final int MAX_NAMES = 3;

    @GuardedBy("this")
    private final Map<String, Boolean> isComponentByPath = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Map<String, StopFailedException> failedStops = new LinkedHashMap<>();

    public StuckChildren() {}

    public synchronized void stuck(String path, boolean isComponent) {
        isComponentByPath.put(path, isComponent);
    }

    public synchronized void stopFailed(String path, StopFailedException failure) {
        failedStops.put(path, failure);
    }

    public synchronized void ended(String path) {
        isComponentByPath.remove(path);
        failedStops.remove(path);
    }

    public synchronized boolean areOnlyComponents() {
        return !isComponentByPath.isEmpty() && !isComponentByPath.containsValue(false);
    }

    public synchronized Optional<StopFailedException> stopFailure() {
        return failedStops.values().stream().findFirst();
    }

    /** Names the stuck children, and says what to do. */
    public synchronized Optional<String> whyStuck() {
        if (!failedStops.isEmpty()) {
            return stopFailure().map(Throwable::getMessage);
        }
        if (isComponentByPath.isEmpty()) {
            return Optional.empty();
        }
        String names = isComponentByPath.keySet().stream().limit(MAX_NAMES).collect(Collectors.joining(", "));
        return Optional.of(describeSlowStop(names));
    }

    public static String describeSlowStop(String id) {
        return "The stop of " + id
                + " has not ended within its grace. If it hangs, take a thread dump of its node, and restart that node.";
    }
}
