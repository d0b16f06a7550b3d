package dev.highlander.spring;

import dev.highlander.Highlander;
import dev.highlander.spring.internal.locks.SwitchedOffLocks;
import dev.highlander.spring.internal.messaging.Receivers;
import dev.highlander.spring.internal.messaging.pollers.PollingRoles;
import dev.highlander.spring.internal.singleton.UnguardedCallCheck;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.NoneNestedConditions;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Lets an application with {@code highlander.enabled=false} start although it injects Highlander's beans. It gets stand-ins that run
 * nothing, and whose requests fail.
 *
 * <p>The stand-ins can be injected, but are not beans. So {@code @ConditionalOnBean} still tells whether Highlander is on, and a
 * child context that is switched on does not inherit them.
 */
@AutoConfiguration
@Conditional(SwitchedOffAutoConfiguration.Off.class)
@Import(Receivers.class)
final class SwitchedOffAutoConfiguration
        implements BeanFactoryPostProcessor, ApplicationContextAware, SmartInitializingSingleton, DisposableBean {
    private final Deque<Object> newestFirst = new ConcurrentLinkedDeque<>();

    @SuppressWarnings("NullAway.Init") // Spring sets it before it calls any other method
    private AbstractApplicationContext context;

    @Override
    public void setApplicationContext(ApplicationContext application) {
        context = (AbstractApplicationContext) application;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        Supplier<Object> off = offer(
                beans,
                Highlander.class,
                () -> Highlander.with(new SwitchedOffLocks())
                        .withoutShutdownHook()
                        .candidate(false));
        if (isPresent("org.springframework.web.client.RestClient")) {
            offer(beans, SingletonRequests.class, () -> new SingletonRequests((Highlander) off.get(), Duration.ZERO));
        }
        if (isPresent("org.springframework.web.reactive.function.client.WebClient")) {
            offer(
                    beans,
                    ReactiveSingletonRequests.class,
                    () -> new ReactiveSingletonRequests((Highlander) off.get(), Duration.ZERO));
        }
        if (isPresent("org.springframework.integration.leader.event.OnGrantedEvent")) {
            offer(
                    beans,
                    LeaderRoles.class,
                    () -> new LeaderRoles((Highlander) off.get(), context, Duration.ZERO, new PollingRoles(beans)));
        }
    }

    /** A build ahead of time has this bean even if Highlander is switched on afterwards. */
    @Override
    public void afterSingletonsInstantiated() {
        if (OnSwitchCondition.isOn(context.getEnvironment(), "highlander.enabled")) {
            UnguardedCallCheck.refuseAnySingleton(context.getBeanFactory());
        }
        OnSwitchCondition.warnIfChanged(context.getEnvironment(), "highlander.enabled", false);
    }

    private boolean isPresent(String type) {
        return ClassUtils.isPresent(type, context.getClassLoader());
    }

    /**
     * Makes the stand-in at its first injection, unless the application has a bean of its type. The suppliers are untyped, because
     * Spring loads every class in a lambda's signature, and some may be absent.
     */
    @SuppressWarnings("NullAway") // Spring skips a dependency whose factory returns null
    private Supplier<Object> offer(ConfigurableListableBeanFactory beans, Class<?> type, Supplier<Object> make) {
        Supplier<Object> once = SingletonSupplier.of(() -> {
            Object made = make.get();
            newestFirst.push(made);
            return made;
        });
        ObjectFactory<Object> unlessDefined =
                () -> BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false).length == 0
                        ? once.get()
                        : null;
        beans.registerResolvableDependency(type, unlessDefined);
        return once;
    }

    @Override
    public void destroy() throws Exception {
        for (Object made : newestFirst) {
            if (made instanceof AutoCloseable open) {
                open.close();
            }
        }
    }

    /** Matches if Highlander is switched off. */
    static final class Off extends NoneNestedConditions {
        Off() {
            super(ConfigurationPhase.PARSE_CONFIGURATION);
        }

        @ConditionalOnSwitch("highlander.enabled")
        interface On {}
    }
}
