package dev.highlander.spring.internal.scheduled;

import org.springframework.beans.MutablePropertyValues;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;

/** Replaces the processor that {@code @EnableScheduling} has defined with a {@link ScheduledProcessor}. */
public final class ScheduledProcessorInstaller implements BeanFactoryPostProcessor {
    public static final String BEAN = "highlanderScheduledProcessorInstaller";

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (!(beans instanceof BeanDefinitionRegistry registry)) {
            return;
        }
        for (String name : beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false)) {
            // Leave a subclass in place. It may be Highlander's own, installed by ahead-of-time processing.
            if (registry.containsBeanDefinition(name)
                    && beans.getType(name, false) == ScheduledAnnotationBeanPostProcessor.class) {
                BeanDefinition springs = registry.getBeanDefinition(name);
                RootBeanDefinition ours = new RootBeanDefinition(ScheduledProcessor.class);
                ours.setPropertyValues(new MutablePropertyValues(springs.getPropertyValues()));
                ours.setRole(springs.getRole());
                registry.removeBeanDefinition(name);
                registry.registerBeanDefinition(name, ours);
            }
        }
    }
}
