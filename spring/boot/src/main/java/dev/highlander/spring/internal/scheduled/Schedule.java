package dev.highlander.spring.internal.scheduled;

import dev.highlander.Term;
import dev.highlander.TermStart;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildRun;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.StringValueResolver;

/**
 * The {@code @Scheduled} methods of a bean that share a key. Each term of the key begins their schedules anew.
 *
 * @param processor the post-processor that knows the application's scheduler
 * @param methods maps each annotated method to the method to call on the bean. The two differ if the bean is an interface-based
 *     proxy
 * @param ticks the record of the ticks of cron schedules
 * @param catchUp whether the latest tick that never began is run when a term begins
 */
public record Schedule(
        ScheduledProcessor processor,
        Object bean,
        Map<Method, Method> methods,
        StringValueResolver placeholders,
        Ticks ticks,
        boolean catchUp)
        implements TermStart {

    /** Returns the annotations by which Spring would schedule {@code method}. */
    public static Set<Scheduled> annotations(Method method) {
        return AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class);
    }

    /**
     * Whether any schedule is on. A dash switches a cron expression off, perhaps on some instances only.
     *
     * @throws IllegalStateException if Spring would refuse an annotation
     */
    public boolean isOn() {
        Check check = new Check();
        check.setEmbeddedValueResolver(placeholders);
        methods.forEach((annotated, method) ->
                annotations(annotated).forEach(each -> check.processScheduled(each, method, bean)));
        return !check.getScheduledTasks().isEmpty();
    }

    /** Parses the annotations as Spring does. It has no scheduler, so nothing runs. */
    private static final class Check extends ScheduledAnnotationBeanPostProcessor {
        @Override
        protected void processScheduled(Scheduled schedule, Method method, Object bean) {
            super.processScheduled(schedule, method, bean);
        }

        @Override
        protected Runnable createRunnable(Object bean, Method method, @Nullable String scheduler) {
            return () -> {};
        }
    }

    @Override
    public Child start(Term term) throws InterruptedException {
        ScheduledTerm started = new ScheduledTerm(this, term);
        ChildRun.announce(started);
        started.begin(processor.awaitRegistrar());
        return started;
    }

    @Override
    public boolean diesWithProcess() {
        return true;
    }
}
