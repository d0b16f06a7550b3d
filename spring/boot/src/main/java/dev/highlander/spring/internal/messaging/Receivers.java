package dev.highlander.spring.internal.messaging;

import dev.highlander.lock.Key;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.internal.Beans;
import dev.highlander.spring.internal.messaging.listeners.Listeners;
import dev.highlander.spring.internal.messaging.pollers.InboundFlow;
import dev.highlander.spring.internal.messaging.pollers.PollingRoles;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/** Takes annotated listeners and flows from Spring before it starts them, even if Highlander is switched off. */
public final class Receivers
        implements BeanFactoryPostProcessor,
                SmartInitializingSingleton,
                SmartLifecycle,
                DisposableBean,
                Listeners.Owner {
    private static final List<String> FLOW_TYPES = List.of(
            "org.springframework.integration.dsl.IntegrationFlow",
            "org.springframework.integration.endpoint.AbstractEndpoint",
            "org.springframework.integration.core.MessageSource");

    private final Map<String, Optional<Receiver>> byBeanName = new HashMap<>();

    @SuppressWarnings("NullAway.Init") // made when Spring gives the bean factory
    private Listeners listeners;

    @SuppressWarnings("NullAway.Init") // Spring sets it before it calls any other method
    private ConfigurableListableBeanFactory beans;

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
        beans = factory;
        listeners = new Listeners(beans);
        listeners.replaceRegistries();
    }

    @Override
    public void afterSingletonsInstantiated() {
        FLOW_TYPES.stream()
                .flatMap(type -> Beans.namesOf(beans, type).stream())
                .filter(name -> beans.findAnnotationOnBean(name, ClusterSingleton.class, false) != null)
                .forEach(this::ofBean);
    }

    /** Takes control of a bean that is a singleton. Empty if it is neither a known container nor a flow with a source. */
    public Optional<Receiver> ofBean(String name) {
        return byBeanName.computeIfAbsent(name, _ -> {
            Object bean = beans.getBean(name);
            String origin = "The bean \"" + name + "\"";
            if (FLOW_TYPES.stream().anyMatch(type -> Beans.isA(bean.getClass(), type))) {
                return InboundFlow.of(name, origin, beans);
            }
            return listeners.ofBean(bean, origin);
        });
    }

    /** Whether a singleton is a listener, a flow or a role with pollers. Known once the singletons have been found. */
    public boolean hasAny() {
        return listeners.hasMethods()
                || byBeanName.values().stream().anyMatch(Optional::isPresent)
                || (beans.containsBean(PollingRoles.BEAN_NAME)
                        && beans.getBean(PollingRoles.class).hasPollers());
    }

    /** See {@link Listeners#isMocked}. */
    public boolean isMocked(Key key) {
        return listeners.isMocked(key);
    }

    @Override
    public Listeners listeners() {
        return listeners;
    }

    /** Refuses a listener whose container is unknown, in the first phase, so before any registry starts it. */
    @Override
    public void start() {
        listeners.requireContainers();
        listeners.expectStarts();
        byBeanName.values().forEach(bean -> bean.ifPresent(Receiver::checkLateSetup));
    }

    @Override
    public void destroy() {
        listeners.close();
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    @Override
    public void stop() {}

    @Override
    public boolean isRunning() {
        return false;
    }
}
