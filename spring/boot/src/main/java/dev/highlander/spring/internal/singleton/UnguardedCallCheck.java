package dev.highlander.spring.internal.singleton;

import dev.highlander.spring.internal.SetupException;
import java.lang.System.Logger.Level;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Refuses {@link UnguardedCalls} when a bean is created, before Spring calls any of its methods. A loop in an init method would
 * otherwise block the application's start for ever, without a message. Also reports a singleton that can't be found, because
 * it is created too late, is hidden by its factory, or is not a bean.
 */
public final class UnguardedCallCheck
        implements MergedBeanDefinitionPostProcessor, BeanFactoryAware, SmartInitializingSingleton {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    /** The classes of annotated objects that are not beans. */
    private final Set<Class<?>> strays = ConcurrentHashMap.newKeySet();

    /** The products whose factories don't declare their classes, by their names. */
    private final Map<String, SingletonAnnotations> hidden = new ConcurrentHashMap<>();

    private volatile boolean started;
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
                    && beans.containsBean(name)
                    && beans.containsSingleton(SingletonsLifecycle.BEAN)
                    && beans.getSingleton(SingletonsLifecycle.BEAN) instanceof SingletonsLifecycle singletons) {
                singletons.warnIfUnknown(annotations);
            }
        }
    }

    /** Spring schedules objects from {@code createBean} and the like, but the search for singletons sees only beans. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (beans != null && !beans.containsBean(name)) {
            Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
            if (SingletonAnnotations.of(beans, name, type).areThere() && strays.add(type) && started && isStray(type)) {
                LOG.log(Level.WARNING, SingletonProblems.notABean(type).getMessage());
            }
        }
        return bean;
    }

    /** Spring schedules the product of a {@link FactoryBean} by its class, but the search for singletons sees only its declared type. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (beans != null && !(bean instanceof FactoryBean) && beans.containsBean(name) && beans.isFactoryBean(name)) {
            SingletonAnnotations real = SingletonAnnotations.of(beans, name, AopProxyUtils.ultimateTargetClass(bean));
            if (real.areThere() && isHidden(beans, real) && hidden.putIfAbsent(name, real) == null && started) {
                problemOfHidden(real).ifPresent(problem -> LOG.log(Level.WARNING, problem.getMessage()));
            }
        }
        return bean;
    }

    /** Empty if the factory only passes on a bean that runs under its own name. */
    private Optional<SetupException> problemOfHidden(SingletonAnnotations product) {
        return isStray(product.type())
                ? Optional.of(SingletonProblems.hiddenByFactory(product.origin(), product.type()))
                : Optional.empty();
    }

    /** Call this if the application has none of Highlander's beans although Highlander is enabled. */
    public static void refuseAnySingleton(ConfigurableListableBeanFactory beans) {
        SingletonAnnotations.all(beans)
                .filter(SingletonAnnotations::areThere)
                .findFirst()
                .ifPresent(bean -> {
                    throw SingletonProblems.builtSwitchedOff(bean.origin());
                });
    }

    private static boolean isHidden(ConfigurableListableBeanFactory beans, SingletonAnnotations real) {
        Class<?> declared = AutoProxyUtils.determineTargetClass(beans, real.name());
        return declared == null
                || (!Proxy.isProxyClass(declared)
                        && SingletonAnnotations.of(beans, real.name(), declared).count() < real.count());
    }

    @Override
    public void afterSingletonsInstantiated() {
        started = true;
        hidden.values()
                .forEach(product -> problemOfHidden(product).ifPresent(problem -> {
                    throw problem;
                }));
        strays.stream().filter(this::isStray).findAny().ifPresent(type -> {
            throw SingletonProblems.notABean(type);
        });
    }

    /** A further copy of a bean does no harm, because the bean runs. */
    private boolean isStray(Class<?> type) {
        return beans != null && SingletonAnnotations.all(beans).noneMatch(bean -> type.isAssignableFrom(bean.type()));
    }
}
