package dev.highlander.spring.internal.singleton;

import dev.highlander.spring.internal.scheduled.ScheduledProcessorInstaller;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Refuses singletons in a parent or a child of this application context that was made without Highlander's auto-configuration.
 * Spring would run their schedules on every instance, and nobody would start the others.
 */
public final class OtherContextCheck implements SmartInitializingSingleton, ApplicationListener<ContextRefreshedEvent> {
    private final ConfigurableListableBeanFactory beans;

    public OtherContextCheck(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        ConfigurableListableBeanFactory parent = beansOf(beans.getParentBeanFactory());
        while (parent != null) {
            check(parent);
            parent = beansOf(parent.getParentBeanFactory());
        }
    }

    /** Spring also tells this of the refresh of a child, which fails if this throws. */
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        ConfigurableListableBeanFactory refreshed = beansOf(event.getApplicationContext());
        if (refreshed != null && refreshed != beans) {
            check(refreshed);
        }
    }

    private static @Nullable ConfigurableListableBeanFactory beansOf(@Nullable BeanFactory factory) {
        if (factory instanceof ConfigurableApplicationContext context) {
            return context.getBeanFactory();
        }
        return factory instanceof ConfigurableListableBeanFactory listable ? listable : null;
    }

    /** Where Highlander is switched off, its schedules are too. */
    private static void check(ConfigurableListableBeanFactory other) {
        if (!other.containsLocalBean(SingletonsLifecycle.BEAN)
                && !other.containsLocalBean(ScheduledProcessorInstaller.BEAN)) {
            SingletonAnnotations.all(other)
                    .filter(SingletonAnnotations::areThere)
                    .findFirst()
                    .ifPresent(marks -> {
                        throw SingletonProblems.inOtherContext(marks.origin());
                    });
        }
    }
}
