package dev.highlander.spring.internal.singleton;

import dev.highlander.lock.Key;
import dev.highlander.spring.internal.scheduled.ScheduledMethod;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringValueResolver;

/**
 * Follows the {@code @Scheduled} methods that share a key in a {@code @RefreshScope} bean. If a refresh changes a schedule, their
 * singleton is closed and opened again, as in a deployment.
 */
final class RefreshedSchedule {
    /** Spring Cloud publishes this event when the old beans are gone. */
    static final String EVENT = "org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent";

    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private final String origin;
    private final List<Method> methods;
    private final StringValueResolver placeholders;
    private final Supplier<Optional<SingletonBean>> definition;

    @GuardedBy("this")
    private List<String> schedules;

    @GuardedBy("this")
    private @Nullable SingletonBean latest; // stays while the schedules are off, to remember the key

    /** {@code definition} reads the present configuration, and is empty if all schedules are off. It has returned {@code first}. */
    RefreshedSchedule(
            String origin,
            List<Method> methods,
            StringValueResolver placeholders,
            Supplier<Optional<SingletonBean>> definition,
            Optional<SingletonBean> first) {
        this.origin = origin;
        this.methods = methods;
        this.placeholders = placeholders;
        this.definition = definition;
        this.schedules = read();
        this.latest = first.orElse(null);
    }

    private List<String> read() {
        return methods.stream()
                .flatMap(method -> ScheduledMethod.annotations(method).stream())
                .flatMap(each -> Stream.of(
                        each.cron(),
                        each.zone(),
                        each.fixedRateString(),
                        each.fixedDelayString(),
                        each.initialDelayString(),
                        each.scheduler()))
                .map(this::resolve)
                .toList();
    }

    /** A placeholder may lack its value if Spring never reads it, as without {@code @EnableScheduling}. */
    private String resolve(String text) {
        try {
            return String.valueOf(placeholders.resolveStringValue(text));
        } catch (RuntimeException _) {
            return text; // the definition reports it, if it matters
        }
    }

    /** Replaces the singleton if a schedule has changed. Returns the problem if that fails; the next refresh then tries again. */
    synchronized Optional<String> follow(SingletonsLifecycle singletons) {
        List<String> present = read();
        if (present.equals(schedules)) {
            return Optional.empty();
        }
        try {
            Optional<SingletonBean> next = definition.get();
            next.ifPresent(singleton -> refuseChangeTo(singleton.key()));
            singletons.replace(Optional.ofNullable(latest), next);
            latest = next.orElse(latest);
            schedules = present;
            LOG.log(Level.INFO, "{0} now uses its refreshed schedule.", origin);
            return Optional.empty();
        } catch (RuntimeException e) {
            String problem = "A refreshed schedule is ignored. " + e.getMessage();
            LOG.log(Level.ERROR, problem, e);
            return Optional.of(problem);
        }
    }

    @GuardedBy("this")
    private void refuseChangeTo(Key key) {
        if (latest != null && !latest.key().equals(key)) {
            throw SingletonProblems.refreshedKey(origin, latest.key().toString(), key.toString());
        }
    }
}
