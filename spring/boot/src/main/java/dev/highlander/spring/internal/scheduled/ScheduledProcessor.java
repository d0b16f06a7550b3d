package dev.highlander.spring.internal.scheduled;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.internal.Beans;
import dev.highlander.spring.internal.connections.PoolDemand;
import io.micrometer.observation.ObservationRegistry;
import java.lang.StackWalker.Option;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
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
    /** The beans that are singletons as a whole, even if their schedules are off. A refresh discards beans, so the references are weak. */
    private final List<WeakReference<Object>> annotatedBeans = new CopyOnWriteArrayList<>();

    /** The beans whose schedules the application has stopped, without their proxies. */
    private final List<WeakReference<Object>> stoppedBeans = new CopyOnWriteArrayList<>();

    private volatile Runnable onSwitch = () -> {};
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
        if (stoppedBeans.removeIf(stopped -> refersTo(stopped, bean))) {
            onSwitch.run();
        }
        if (beans == null || Beans.annotationOf(beans, name, AopProxyUtils.ultimateTargetClass(bean)) == null) {
            return super.postProcessAfterInitialization(bean, name);
        }
        if (schedulers == null) {
            registrar.watch(bean, name);
        }
        if (!(bean instanceof AopInfrastructureBean) && !isAnnotated(bean)) { // Spring schedules no scoped proxy
            annotatedBeans.removeIf(discarded -> discarded.refersTo(null));
            annotatedBeans.add(new WeakReference<>(bean));
        }
        return bean;
    }

    /** An application that starts a bean's schedules itself may give any name, which does not lead to the {@code @Bean} method. */
    private boolean isAnnotated(Object bean) {
        return annotatedBeans.stream().anyMatch(known -> refersTo(known, bean));
    }

    private static boolean refersTo(WeakReference<Object> reference, Object bean) {
        Object known = reference.get();
        return known != null && BeanIdentity.isSame(known, bean);
    }

    /** The bean factory calls this at a shutdown or a refresh. Any other caller wants to stop the bean's schedules. */
    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        super.postProcessBeforeDestruction(bean, name);
        Class<?> caller = StackWalker.getInstance(Option.RETAIN_CLASS_REFERENCE).getCallerClass();
        if (caller.getName().startsWith(BeanFactory.class.getPackageName())) {
            return;
        }
        stoppedBeans.removeIf(stopped -> stopped.refersTo(null) || refersTo(stopped, bean));
        stoppedBeans.add(new WeakReference<>(BeanIdentity.targetOf(bean)));
        onSwitch.run();
    }

    boolean isStopped(Object bean) {
        return stoppedBeans.stream().anyMatch(stopped -> refersTo(stopped, bean));
    }

    void whenSwitched(Runnable listener) {
        onSwitch = listener;
    }

    @Override
    protected void processScheduled(Scheduled schedule, Method method, Object bean) {
        if (!AnnotatedElementUtils.hasAnnotation(method, ClusterSingleton.class) && !isAnnotated(bean)) {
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
