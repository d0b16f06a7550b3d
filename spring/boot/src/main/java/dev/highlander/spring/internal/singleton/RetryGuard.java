package dev.highlander.spring.internal.singleton;

import dev.highlander.Term;
import dev.highlander.spring.internal.Beans;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.core.NestedExceptionUtils;

/**
 * Keeps retry advice from swallowing the interrupt of a singleton. A retry library treats the interrupt as a failure, waits,
 * and calls the method again.
 *
 * <p>This post-processor adds the innermost advice to existing proxies, and creates none. It has no order, so it runs after the
 * post-processors that create proxies.
 */
public final class RetryGuard implements SmartInstantiationAwareBeanPostProcessor {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private final ConfigurableListableBeanFactory beans;

    /** Many beans may share a class, as all repositories of Spring Data do, so a class is searched only once in each context. */
    private final Map<Class<?>, Boolean> hasRetries = new ConcurrentHashMap<>();

    public RetryGuard(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        return postProcessAfterInitialization(bean, name);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised outermost) {
            Advised proxy = outermost;
            while (AopProxyUtils.getSingletonTarget(proxy) instanceof Advised inner) {
                proxy = inner;
            }
            advise(proxy, SingletonAnnotations.of(beans, name, AopProxyUtils.ultimateTargetClass(bean)));
        }
        return bean;
    }

    private void advise(Advised proxy, SingletonAnnotations annotations) {
        Advisor advisor = new DefaultPointcutAdvisor(new Methods(annotations), new Guard(annotations));
        if (Stream.of(proxy.getAdvisors()).anyMatch(each -> each.getAdvice() instanceof Guard)
                || !applies(advisor, annotations)) {
            return;
        }
        if (proxy.isFrozen()) {
            LOG.log(
                    Level.WARNING,
                    "{0} has a frozen proxy, so Highlander can''t keep the proxy''s retry advice from retrying a method after a key is lost."
                            + " Exclude InterruptedException from the retries, and begin the method with term.ensureHeld().",
                    annotations.origin());
        } else {
            proxy.addAdvisor(advisor);
        }
    }

    /** Without singletons, only the class decides. With them, the annotation of a {@code @Bean} method may too. */
    private boolean applies(Advisor advisor, SingletonAnnotations annotations) {
        return annotations.areThere()
                ? AopUtils.canApply(advisor, annotations.type())
                : hasRetries.computeIfAbsent(annotations.type(), type -> AopUtils.canApply(advisor, type));
    }

    /** Matches the methods that are singletons, and retried methods that a singleton may call. */
    private static final class Methods extends StaticMethodMatcherPointcut {
        private final SingletonAnnotations annotations;

        Methods(SingletonAnnotations annotations) {
            this.annotations = annotations;
        }

        @Override
        public boolean matches(Method method, Class<?> type) {
            return annotations.isEntry(method) || Beans.isRetried(method, annotations.type());
        }
    }

    private record Guard(SingletonAnnotations annotations) implements MethodInterceptor {
        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            Term term = Term.current().orElse(null);
            if (term == null) {
                return call.proceed();
            }
            try {
                if (annotations.isEntry(call.getMethod())) { // other methods may clean up after a loss
                    term.ensureHeld();
                }
                return call.proceed();
            } catch (Throwable e) {
                if (!term.isHeld() || NestedExceptionUtils.getMostSpecificCause(e) instanceof InterruptedException) {
                    Thread.currentThread().interrupt(); // ends the wait before the next attempt
                }
                throw e;
            }
        }
    }
}
