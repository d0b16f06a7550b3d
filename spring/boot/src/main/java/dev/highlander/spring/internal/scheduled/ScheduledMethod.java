package dev.highlander.spring.internal.scheduled;

import dev.highlander.job.Run;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.internal.Beans;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.util.ReflectionUtils;

/**
 * A {@code @Scheduled} method of a singleton.
 *
 * @param bean the bean, which may be a proxy
 * @param annotated the method that has the annotations
 * @param invocable the method to call on the bean. It differs from {@code annotated} if the bean is an interface-based proxy
 */
public record ScheduledMethod(Object bean, Method annotated, Method invocable) {
    /** Returns the annotations by which Spring would schedule {@code method}, in the order of the source. */
    public static Set<Scheduled> annotations(Method method) {
        return AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class);
    }

    /** Whether it has a {@link ClusterSingleton} of its own, instead of that of its bean. */
    public boolean namesItsKey() {
        return AnnotatedElementUtils.hasAnnotation(annotated, ClusterSingleton.class);
    }

    /** Looks for the annotation by its name, because ShedLock is usually absent. */
    public boolean hasShedLock() {
        return MergedAnnotations.from(annotated, SearchStrategy.TYPE_HIERARCHY).stream()
                .anyMatch(each -> each.getType().getSimpleName().equals("SchedulerLock"));
    }

    /** Calls the method inside an observation, as Spring does for its own runs. */
    void call(Run run, @Nullable ObservationRegistry observations) {
        ScheduledTaskObservationContext context = new ScheduledTaskObservationContext(bean, invocable);
        ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION
                .observation(
                        null,
                        new DefaultScheduledTaskObservationConvention(),
                        () -> context,
                        Objects.requireNonNullElse(observations, ObservationRegistry.NOOP))
                .observe(() -> {
                    call(run);
                    context.setComplete(true);
                });
    }

    private void call(Run run) {
        try {
            if (invocable.getParameterCount() == 0) {
                Beans.call(invocable, bean);
            } else {
                Beans.call(invocable, bean, invocable.getParameterTypes()[0] == Run.class ? run : run.term());
            }
        } catch (Exception e) {
            ReflectionUtils.rethrowRuntimeException(e);
        }
    }

    /** Returns the name that the Actuator shows, in the form of Spring's own runs. */
    @Override
    public String toString() {
        return invocable.getDeclaringClass().getName() + "." + invocable.getName();
    }
}
