package dev.highlander.micrometer;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Subscription;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import javax.annotation.concurrent.GuardedBy;

/** A gauge for each problem code that the lock service has reported. Any lock service may have codes of its own. */
final class ProblemGauges {
    private final Meters meters;
    private final Locks locks;
    private final Set<String> codes = ConcurrentHashMap.newKeySet();
    private final Subscription subscription;

    @GuardedBy("this")
    private boolean closed;

    ProblemGauges(Meters meters, Locks locks) {
        this.meters = meters;
        this.locks = locks;
        // A registry may block, and the thread that reports a condition also checks the lease.
        subscription = locks.listen(
                condition -> registerNewCodes(condition, task -> locks.time().fork("highlander-metrics", task)));
        registerNewCodes(locks.condition(), Runnable::run);
    }

    private void registerNewCodes(Condition condition, Executor executor) {
        Stream.concat(condition.problem().stream(), locks.problems().stream())
                .map(Problem::code)
                .forEach(code -> {
                    if (codes.add(code)) {
                        executor.execute(() -> show(code));
                    }
                });
    }

    private synchronized void show(String code) {
        if (!closed) {
            String description = "Whether the lock service has the problem with this code";
            meters.and("code", code).flag("highlander.problem", description, () -> isPresent(code));
        }
    }

    private boolean isPresent(String code) {
        return locks.problems().stream().map(Problem::code).anyMatch(code::equals);
    }

    synchronized void close() {
        closed = true;
        subscription.close();
        meters.close();
    }
}
