package dev.highlander.spring.internal.scheduled;

import static dev.highlander.spring.internal.LibraryName.ASYNC_SCHEDULER;
import static dev.highlander.spring.internal.LibraryName.CONCURRENT_SCHEDULER;
import static dev.highlander.spring.internal.LibraryName.POOL_SCHEDULER;
import static dev.highlander.spring.internal.LibraryName.ROUTER;
import static dev.highlander.spring.internal.LibraryName.ROUTER_OWN_EXECUTOR;

import dev.highlander.spring.internal.LibraryName;
import dev.highlander.spring.internal.PrivateFields;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.config.TaskSchedulerRouter;

/** Finds the scheduler of a method as Spring does. It extends the router, because the search is protected. */
final class Schedulers extends TaskSchedulerRouter {
    private final TaskScheduler chosen;
    private final @Nullable ConfigurableListableBeanFactory beans;
    private final Map<String, SchedulerSettings> byName = new HashMap<>();

    /** Two names may stand for one scheduler, whose single thread they share. */
    private final IdentityHashMap<TaskScheduler, SchedulerSettings> byScheduler = new IdentityHashMap<>();

    /** {@code chosen} is Spring's router, unless a configurer has set a scheduler. */
    Schedulers(TaskScheduler chosen, @Nullable ConfigurableListableBeanFactory beans) {
        this.chosen = chosen;
        this.beans = beans;
        setBeanFactory(beans);
    }

    /** {@code name} is empty for the default scheduler. Spring ignores it if a configurer has set a scheduler. */
    synchronized SchedulerSettings named(String name) {
        if (byName.isEmpty() && byScheduler.isEmpty()) {
            LibraryName.resolve(
                    "scheduled singletons may wait for the scheduler's threads",
                    ASYNC_SCHEDULER,
                    POOL_SCHEDULER,
                    CONCURRENT_SCHEDULER,
                    ROUTER);
        }
        return chosen.getClass() == TaskSchedulerRouter.class
                ? byName.computeIfAbsent(name, this::find)
                : settingsOf(chosen);
    }

    private SchedulerSettings find(String name) {
        if (!name.isEmpty()) {
            return settingsOf(determineQualifiedScheduler(name));
        }
        TaskScheduler found = determineDefaultScheduler();
        try {
            if (PrivateFields.read(this, ROUTER_OWN_EXECUTOR, Object.class)
                    .isPresent()) { // the application has no scheduler
                destroy();
                return SchedulerSettings.standard();
            }
        } catch (NoSuchFieldException _) {
            return settingsOf(chosen);
        }
        return settingsOf(found);
    }

    private SchedulerSettings settingsOf(TaskScheduler scheduler) {
        return byScheduler.computeIfAbsent(scheduler, _ -> SchedulerSettings.of(scheduler, hasChosenSize(scheduler)));
    }

    /** The application has chosen the size if it has made the scheduler itself, or has set the property for that of Boot. */
    @SuppressWarnings("ReferenceEquality")
    private boolean hasChosenSize(TaskScheduler scheduler) {
        if (beans == null) {
            return false;
        }
        for (String name : beans.getBeanNamesForType(TaskScheduler.class, false, false)) {
            if (beans.getSingleton(name) == scheduler
                    && beans.containsBeanDefinition(name)
                    && isOfSpring(beans.getMergedBeanDefinition(name))) {
                return beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class)
                        .containsProperty("spring.task.scheduling.pool.size");
            }
        }
        return true;
    }

    private static boolean isOfSpring(BeanDefinition bean) {
        Method factory = bean instanceof RootBeanDefinition root ? root.getResolvedFactoryMethod() : null;
        return factory != null && factory.getDeclaringClass().getName().startsWith("org.springframework.");
    }
}
