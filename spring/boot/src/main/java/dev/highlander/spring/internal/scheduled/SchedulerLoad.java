package dev.highlander.spring.internal.scheduled;

import dev.highlander.lock.Key;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import javax.annotation.concurrent.GuardedBy;

/** Warns once if more runs are in progress than the size that the application has given their scheduler, which does not limit them. */
final class SchedulerLoad {
    static final int UNLIMITED = Integer.MAX_VALUE;

    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private final int size;

    @GuardedBy("this")
    private final List<Key> running = new ArrayList<>();

    @GuardedBy("this")
    private boolean hasWarned;

    SchedulerLoad(int size) {
        this.size = size;
    }

    synchronized void begun(Key key) {
        running.add(key);
        if (running.size() > size && !hasWarned) {
            hasWarned = true;
            LOG.log(
                    Level.WARNING,
                    "{0} jobs run at once although their scheduler has the size {1}, because each run has its own thread."
                            + " Their keys are {2}. If they must take turns, put their methods into one bean and give each the same key.",
                    running.size(),
                    size,
                    List.copyOf(running));
        }
    }

    synchronized void ended(Key key) {
        running.remove(key);
    }
}
