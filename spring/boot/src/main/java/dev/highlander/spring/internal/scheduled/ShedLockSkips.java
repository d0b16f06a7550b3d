package dev.highlander.spring.internal.scheduled;

import java.lang.reflect.Modifier;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;

/**
 * Notices that ShedLock has skipped a call. Its advice then returns as if the method had run, so an advice inside of it looks whether the
 * method is reached. If the bean has no proxy that takes such an advice, no call counts as skipped.
 */
final class ShedLockSkips {
    private final boolean isWatched;
    private volatile boolean isReached;

    ShedLockSkips(ScheduledMethod method) {
        isWatched = method.hasShedLock()
                && !Modifier.isStatic(method.invocable().getModifiers())
                && watch(method.bean(), method.invocable().getName());
    }

    private boolean watch(Object bean, String method) {
        if (AopProxyUtils.getSingletonTarget(bean) instanceof Advised inner) {
            return watch(inner, method);
        }
        if (!(bean instanceof Advised proxy) || proxy.isFrozen()) {
            return false;
        }
        var advisor = new NameMatchMethodPointcutAdvisor((MethodInterceptor) call -> {
            isReached = true;
            return call.proceed();
        });
        advisor.setMappedName(method);
        proxy.addAdvisor(advisor);
        return true;
    }

    void beforeCall() {
        isReached = false;
    }

    boolean hasSkippedCall() {
        return isWatched && !isReached;
    }
}
