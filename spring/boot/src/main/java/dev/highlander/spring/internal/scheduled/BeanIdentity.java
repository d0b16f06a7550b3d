package dev.highlander.spring.internal.scheduled;

import org.springframework.aop.TargetSource;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.util.ClassUtils;

/** Recognizes a bean, whether an application passes the object itself or one of its proxies. */
final class BeanIdentity {
    private BeanIdentity() {}

    /** Compares the classes first, because asking a lazy or scoped proxy for its target may create a bean. */
    @SuppressWarnings("ReferenceEquality") // two beans of one class may be equal
    static boolean isSame(Object known, Object given) {
        return classOf(given).isAssignableFrom(classOf(known)) && targetOf(known) == targetOf(given);
    }

    private static Class<?> classOf(Object bean) {
        return ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
    }

    static Object targetOf(Object bean) {
        if (!(bean instanceof Advised proxy)) {
            return bean;
        }
        TargetSource source = proxy.getTargetSource();
        try {
            Object target = source.getTarget();
            if (target == null) {
                return bean;
            }
            source.releaseTarget(target);
            return targetOf(target);
        } catch (Exception _) {
            return bean; // its scope is not active, whereas that of a singleton always is
        }
    }
}
