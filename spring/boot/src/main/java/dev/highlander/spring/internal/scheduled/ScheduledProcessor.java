package dev.highlander.spring.internal.scheduled;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.internal.Beans;
import java.lang.reflect.Method;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/**
 * Spring's processor of {@code @Scheduled}, changed to skip the methods of singletons. A {@link ScheduledTerm} schedules those
 * methods for one term, on this processor's scheduler.
 */
public final class ScheduledProcessor extends ScheduledAnnotationBeanPostProcessor {
    private final ScheduledTaskRegistrar registrar;
    private final CountDownLatch configured = new CountDownLatch(1);
    private final Set<ScheduledTerm> terms = ConcurrentHashMap.newKeySet();
    private @Nullable ConfigurableListableBeanFactory beans;

    ScheduledProcessor() {
        this(new ScheduledTaskRegistrar());
    }

    private ScheduledProcessor(ScheduledTaskRegistrar registrar) {
        super(registrar);
        this.registrar = registrar;
    }

    @Override
    public void setBeanFactory(BeanFactory factory) {
        super.setBeanFactory(factory);
        if (factory instanceof ConfigurableListableBeanFactory listable) {
            beans = listable;
        }
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        boolean singleton =
                beans != null && Beans.annotationOf(beans, name, AopProxyUtils.ultimateTargetClass(bean)) != null;
        return singleton ? bean : super.postProcessAfterInitialization(bean, name);
    }

    @Override
    protected void processScheduled(Scheduled schedule, Method method, Object bean) {
        if (!AnnotatedElementUtils.hasAnnotation(method, ClusterSingleton.class)) {
            super.processScheduled(schedule, method, bean);
        }
    }

    /** Spring chooses the scheduler when the context is refreshed, which is after singletons are started. */
    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        super.onApplicationEvent(event);
        if (registrar.getScheduler() != null) {
            configured.countDown();
        }
    }

    /** Waits until Spring has chosen the scheduler. Returns the registrar that has the scheduler and the observation registry. */
    ScheduledTaskRegistrar awaitRegistrar() throws InterruptedException {
        configured.await();
        return registrar;
    }

    void began(ScheduledTerm term) {
        terms.add(term);
    }

    void ended(ScheduledTerm term) {
        terms.remove(term);
    }

    /** Includes the tasks of singletons while this instance holds their keys. */
    @Override
    public Set<ScheduledTask> getScheduledTasks() {
        Set<ScheduledTask> all = new LinkedHashSet<>(super.getScheduledTasks());
        terms.forEach(term -> all.addAll(term.getScheduledTasks()));
        return all;
    }
}
