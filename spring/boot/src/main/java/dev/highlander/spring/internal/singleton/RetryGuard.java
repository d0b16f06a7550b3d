package dev.highlander.spring.internal.singleton;

import dev.highlander.Term;
import dev.highlander.spring.internal.Beans;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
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
public record RetryGuard(ConfigurableListableBeanFactory beans) implements SmartInstantiationAwareBeanPostProcessor {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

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

    private static void advise(Advised proxy, SingletonAnnotations annotations) {
        Advisor advisor = new DefaultPointcutAdvisor(new Methods(annotations), new Guard(annotations));
        if (Stream.of(proxy.getAdvisors()).anyMatch(each -> each.getAdvice() instanceof Guard)
                || !AopUtils.canApply(advisor, annotations.type())) {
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
