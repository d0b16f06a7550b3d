package dev.highlander.spring.internal.http;

import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.type.MethodMetadata;

/**
 * Adds the beans that {@link ConditionalOnAddress} has left out, if the address has appeared since. The client of a configuration server
 * may add its properties in a post-processor, which runs after all conditions.
 */
public final class LateAddress implements BeanFactoryPostProcessor {
    private final BooleanSupplier hasAddress;

    public LateAddress(BooleanSupplier hasAddress) {
        this.hasAddress = hasAddress;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (!hasAddress.getAsBoolean() || !(beans instanceof BeanDefinitionRegistry registry)) {
            return;
        }
        for (String name : beans.getBeanDefinitionNames()) {
            if (name.startsWith("dev.highlander.spring.")
                    && beans.getBeanDefinition(name) instanceof AnnotatedBeanDefinition configuration) {
                configuration.getMetadata().getAnnotatedMethods(ConditionalOnAddress.class.getName()).stream()
                        .map(MethodMetadata::getMethodName)
                        .filter(method -> !registry.containsBeanDefinition(method))
                        .forEach(method -> registry.registerBeanDefinition(method, madeBy(name, method)));
            }
        }
    }

    private static RootBeanDefinition madeBy(String configuration, String method) {
        RootBeanDefinition definition = new RootBeanDefinition();
        definition.setFactoryBeanName(configuration);
        definition.setUniqueFactoryMethodName(method);
        definition.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);
        return definition;
    }
}
