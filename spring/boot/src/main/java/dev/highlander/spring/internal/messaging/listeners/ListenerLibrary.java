package dev.highlander.spring.internal.messaging.listeners;

import static dev.highlander.spring.internal.LibraryName.LIFECYCLES;

import dev.highlander.spring.internal.Beans;
import dev.highlander.spring.internal.LibraryName;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.RuntimeBeanReference;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/** The libraries whose listeners can be singletons. It knows their classes by name, because they may be absent. */
public enum ListenerLibrary {
    KAFKA("org.springframework.kafka", "Kafka", "Abstract"),
    JMS("org.springframework.jms", "Jms", "Default"),
    RABBIT("org.springframework.amqp.rabbit", "Rabbit", "Simple");

    private final String annotation;
    private final String registryBeanName;
    private final String containerType;

    ListenerLibrary(String root, String name, String containerPrefix) {
        annotation = root + ".annotation." + name + "Listener";
        registryBeanName = root + ".config.internal" + name + "ListenerEndpointRegistry";
        containerType = root + ".listener." + containerPrefix + "MessageListenerContainer";
    }

    /** Returns the library whose annotation makes {@code method} a listener. */
    public static Optional<ListenerLibrary> ofListenerMethod(Method method) {
        MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        return Stream.of(values())
                .filter(each -> annotations.isPresent(each.annotation))
                .findFirst();
    }

    /** Whether the annotation of a listener method says {@code autoStartup = "false"} literally. */
    static boolean hasAutoStartupFalse(Method method) {
        return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).stream()
                .anyMatch(each -> each.getValue("autoStartup")
                        .filter(value -> "false".equalsIgnoreCase(value.toString()))
                        .isPresent());
    }

    /** The full name of the annotation for listeners. */
    public String annotation() {
        return annotation;
    }

    /** Whether the application processes that annotation. */
    public boolean isEnabledIn(ConfigurableListableBeanFactory beans) {
        return Beans.hasOne(beans, annotation + "AnnotationBeanPostProcessor");
    }

    /** Takes control of {@code container}. Empty if it is not of a supported type. */
    static Optional<ListenerContainer> wrapContainer(Object container, ConfigurableListableBeanFactory beans) {
        LibraryName.resolve("it can't tell Spring's stop of the listeners from the application's", LIFECYCLES);
        Object target = Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(container), container);
        return Stream.of(values())
                .filter(each -> Beans.isA(target.getClass(), each.containerType))
                .findFirst()
                .map(library -> switch (library) {
                    case KAFKA -> KafkaContainer.of(target, beans);
                    case JMS -> new JmsContainer(target, beans);
                    case RABBIT -> new RabbitContainer(target, beans);
                });
    }

    /** Replaces the library's registry of containers with a subclass, but leaves one that the application or a test has defined. */
    void replaceRegistry(ConfigurableListableBeanFactory beans) {
        if (!(beans instanceof BeanDefinitionRegistry definitions)
                || !beans.containsBeanDefinition(registryBeanName)
                || beans.containsSingleton(registryBeanName)) {
            return;
        }
        Class<?> subclass = switch (this) {
            case KAFKA -> KafkaContainer.SingletonHidingRegistry.class;
            case JMS -> JmsContainer.SingletonHidingRegistry.class;
            case RABBIT -> RabbitContainer.SingletonHidingRegistry.class;
        };
        BeanDefinition springs = beans.getBeanDefinition(registryBeanName);
        if (subclass.getSuperclass().getName().equals(springs.getBeanClassName())
                || (springs instanceof AnnotatedBeanDefinition method
                        && "org.springframework.jms.annotation.JmsBootstrapConfiguration"
                                .equals(method.getMetadata().getClassName()))) {
            RootBeanDefinition ours = new RootBeanDefinition(subclass);
            ours.getConstructorArgumentValues()
                    .addIndexedArgumentValue(0, new RuntimeBeanReference(Listeners.Owner.class));
            ours.setPropertyValues(springs.getPropertyValues());
            ours.setRole(springs.getRole());
            definitions.removeBeanDefinition(registryBeanName);
            definitions.registerBeanDefinition(registryBeanName, ours);
        }
    }
}
