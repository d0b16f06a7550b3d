package dev.highlander.spring.internal.singleton;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Refuses {@link UnguardedCalls} when a bean is created, before Spring calls any of its methods. A loop in an init method would
 * otherwise block the application's start for ever, without a message. Also warns of a singleton that is created too late to be
 * found.
 */
public final class UnguardedCallCheck implements MergedBeanDefinitionPostProcessor, BeanFactoryAware {
    private @Nullable ConfigurableListableBeanFactory beans;

    @Override
    public void setBeanFactory(BeanFactory factory) {
        if (factory instanceof ConfigurableListableBeanFactory listable) {
            beans = listable;
        }
    }

    @Override
    public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {
        if (beans != null) {
            SingletonAnnotations annotations = SingletonAnnotations.of(beans, name, type);
            annotations.refuseUnguardedCalls();
            if (annotations.areThere()
                    && beans.containsSingleton(SingletonsLifecycle.BEAN)
                    && beans.getSingleton(SingletonsLifecycle.BEAN) instanceof SingletonsLifecycle singletons) {
                singletons.warnIfUnknown(annotations);
            }
        }
    }
}
