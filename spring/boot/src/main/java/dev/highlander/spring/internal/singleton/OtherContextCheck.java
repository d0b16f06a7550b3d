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
 * Refuses singletons in a parent or child context that lacks Highlander's auto-configuration. Spring would run their schedules
 * on every instance, and nothing would start their loops.
 */
public record OtherContextCheck(ConfigurableListableBeanFactory beans)
        implements SmartInitializingSingleton, ApplicationListener<ContextRefreshedEvent> {
    @Override
    public void afterSingletonsInstantiated() {
        ConfigurableListableBeanFactory parent = beansOf(beans.getParentBeanFactory());
        while (parent != null) {
            check(parent);
            parent = beansOf(parent.getParentBeanFactory());
        }
    }

    /** Spring also sends this event when a child context is refreshed. An exception fails that refresh. */
    @Override
    @SuppressWarnings("ReferenceEquality")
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

    /** Accepts a context in which Highlander is switched off, because the schedules of its singletons are off too. */
    private static void check(ConfigurableListableBeanFactory other) {
        if (!other.containsLocalBean(SingletonsLifecycle.BEAN)
                && !other.containsLocalBean(ScheduledProcessorInstaller.BEAN)) {
            SingletonAnnotations.all(other)
                    .filter(SingletonAnnotations::areThere)
                    .findFirst()
                    .ifPresent(annotations -> {
                        throw SingletonProblems.inOtherContext(annotations.origin());
                    });
        }
    }
}
