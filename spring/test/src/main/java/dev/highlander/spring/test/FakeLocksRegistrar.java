package dev.highlander.spring.test;

import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.spring.test.AutoConfigureFakeLocks.Holds;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.type.AnnotationMetadata;

/** Adds the fake locks to the beans of a test. The starter then opens no locks of its own. */
final class FakeLocksRegistrar implements ImportBeanDefinitionRegistrar {
    static final String BEAN = "fakeLocks";

    @Override
    public void registerBeanDefinitions(AnnotationMetadata test, BeanDefinitionRegistry registry) {
        MergedAnnotation<AutoConfigureFakeLocks> annotation =
                test.getAnnotations().get(AutoConfigureFakeLocks.class);
        Holds holds = annotation.getEnum("holds", Holds.class);
        // A factory method, because ahead-of-time processing can't generate code for a lambda.
        RootBeanDefinition definition = new RootBeanDefinition(FakeLocksRegistrar.class);
        definition.setTargetType(FakeLocks.class);
        definition.setFactoryMethodName("locks");
        definition.getConstructorArgumentValues().addIndexedArgumentValue(0, holds);
        definition.setDestroyMethodName("close");
        registry.registerBeanDefinition(BEAN, definition);
        registry.registerBeanDefinition(BEAN + "Alone", new RootBeanDefinition(Alone.class));
    }

    static FakeLocks locks(Holds holds) {
        return holds == Holds.ALL
                ? FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic()
                : FakeLocks.withoutLease(Time.system());
    }

    /** Removes the application's own {@code Locks} beans before they are created. */
    static final class Alone implements BeanDefinitionRegistryPostProcessor {
        @Override
        public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {}

        @Override
        public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
            if (beans instanceof BeanDefinitionRegistry registry) {
                for (String name : beans.getBeanNamesForType(Locks.class, true, false)) {
                    if (!name.equals(BEAN) && registry.containsBeanDefinition(name)) {
                        registry.removeBeanDefinition(name);
                    }
                }
            }
        }
    }
}
