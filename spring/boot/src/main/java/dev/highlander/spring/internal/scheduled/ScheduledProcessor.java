package dev.highlander.spring.internal.scheduled;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.internal.Beans;
import dev.highlander.spring.internal.connections.PoolDemand;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.ScheduledTask;

/**
 * Spring's processor of {@code @Scheduled}, changed to skip the methods of singletons. {@link ScheduledJobs} runs those methods, with
 * the settings of this processor's schedulers.
 */
public final class ScheduledProcessor extends ScheduledAnnotationBeanPostProcessor {
    private final GuardedRegistrar registrar;
    private final Set<ScheduledJobs> singletons = new CopyOnWriteArraySet<>();
    private final PoolDemand poolDemand = new PoolDemand();
    private @Nullable ConfigurableListableBeanFactory beans;

    @GuardedBy("itself")
    private final List<Runnable> waiting = new ArrayList<>();

    /** Written under the lock of {@link #waiting}. */
    private volatile @Nullable Schedulers schedulers;

    ScheduledProcessor() {
        this(new GuardedRegistrar());
    }

    private ScheduledProcessor(GuardedRegistrar registrar) {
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
        if (beans == null || Beans.annotationOf(beans, name, AopProxyUtils.ultimateTargetClass(bean)) == null) {
            return super.postProcessAfterInitialization(bean, name);
        }
        if (schedulers == null) {
            registrar.watch(bean, name);
        }
        return bean;
    }

    @Override
    protected void processScheduled(Scheduled schedule, Method method, Object bean) {
        if (!AnnotatedElementUtils.hasAnnotation(method, ClusterSingleton.class)) {
            super.processScheduled(schedule, method, bean);
        }
    }

    /** Spring chooses the scheduler when the context is refreshed. A failure of an action fails the application's start. */
    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        super.onApplicationEvent(event);
        TaskScheduler chosen = registrar.getScheduler();
        if (chosen != null && schedulers == null) {
            List<Runnable> actions;
            synchronized (waiting) {
                schedulers = new Schedulers(chosen, beans);
                actions = List.copyOf(waiting);
                waiting.clear();
            }
            actions.forEach(Runnable::run);
        }
    }

    void whenConfigured(Runnable action) {
        synchronized (waiting) {
            if (schedulers == null) {
                waiting.add(action);
                return;
            }
        }
        action.run();
    }

    /** Returns the settings of the scheduler that Spring would choose. {@code name} is empty for the default. */
    SchedulerSettings scheduler(String name) {
        return Objects.requireNonNull(schedulers).named(resolve(name));
    }

    PoolDemand poolDemand() {
        return poolDemand;
    }

    String resolve(String text) {
        return beans == null ? text : Objects.toString(new EmbeddedValueResolver(beans).resolveStringValue(text), "");
    }

    @Nullable
    ClassLoader classLoader() {
        return beans == null ? null : beans.getBeanClassLoader();
    }

    @Nullable
    ObservationRegistry observations() {
        return registrar.getObservationRegistry();
    }

    void list(ScheduledJobs singleton) {
        singletons.removeIf(earlier -> earlier.key().equals(singleton.key())); // from before a refresh
        singletons.add(singleton);
    }

    /** Includes the tasks of singletons while this instance holds their keys. */
    @Override
    public Set<ScheduledTask> getScheduledTasks() {
        Set<ScheduledTask> all = new LinkedHashSet<>(super.getScheduledTasks());
        singletons.stream().flatMap(ScheduledJobs::listed).forEach(all::add);
        return all;
    }
}
