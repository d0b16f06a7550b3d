package dev.highlander.spring.internal;

import dev.highlander.spring.ClusterSingleton;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Reflection on the application's beans, for loops and schedules alike. */
public final class Beans {
    /** The retry annotations of Spring Framework, Spring Retry and Resilience4j. Simple names, because the libraries may be absent. */
    private static final Set<String> RETRIES = Set.of("Retryable", "Retry");

    private Beans() {}

    /**
     * Returns the annotation of a bean as a whole. Works for inner beans and instances of test classes too. With a scoped
     * proxy, the {@code @Bean} method belongs to the bean behind the proxy.
     */
    public static @Nullable ClusterSingleton annotationOf(
            ConfigurableListableBeanFactory beans, String name, Class<?> type) {
        // This runs three times for every bean of a cold JVM, where a stream costs as much as the search itself.
        for (String each : List.of(name, ScopedProxyUtils.getTargetBeanName(name))) {
            ClusterSingleton found =
                    beans.containsBean(each) ? beans.findAnnotationOnBean(each, ClusterSingleton.class, false) : null;
            if (found != null) {
                return found;
            }
        }
        return AnnotatedElementUtils.findMergedAnnotation(type, ClusterSingleton.class);
    }

    /** Whether there is a bean of the type with this name, whose library may be absent. */
    public static boolean hasOne(ConfigurableListableBeanFactory beans, String type) {
        return !namesOf(beans, type).isEmpty();
    }

    /** Returns the beans of the type with this name, whose library may be absent. */
    public static List<String> namesOf(ConfigurableListableBeanFactory beans, String type) {
        ClassLoader loader = beans.getBeanClassLoader();
        return ClassUtils.isPresent(type, loader)
                ? List.of(beans.getBeanNamesForType(ClassUtils.resolveClassName(type, loader), true, false))
                : List.of();
    }

    /** Whether {@code type} is, extends or implements the type with this name, whose library may be absent. */
    public static boolean isA(@Nullable Class<?> type, String name) {
        return type != null
                && (type.getName().equals(name)
                        || isA(type.getSuperclass(), name)
                        || Stream.of(type.getInterfaces()).anyMatch(each -> isA(each, name)));
    }

    /** Whether {@code method} of {@code type} has a retry annotation, itself or on that class. */
    public static boolean isRetried(Method method, Class<?> type) {
        return hasRetry(AopUtils.getMostSpecificMethod(method, type)) || hasRetry(type);
    }

    private static boolean hasRetry(AnnotatedElement element) {
        return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).stream()
                .anyMatch(each -> RETRIES.contains(each.getType().getSimpleName()));
    }

    /** Whether this is a mock of Mockito, which may be absent. A spy is none, because it runs the real code. */
    public static boolean isMock(Object bean) {
        try {
            ClassLoader loader = bean.getClass().getClassLoader();
            Class<?> type = ClassUtils.forName("org.mockito.MockingDetails", loader);
            Object details = ClassUtils.forName("org.mockito.Mockito", loader)
                    .getMethod("mockingDetails", Object.class)
                    .invoke(null, bean);
            return (boolean) type.getMethod("isMock").invoke(details)
                    && !(boolean) type.getMethod("isSpy").invoke(details);
        } catch (ReflectiveOperationException _) {
            return false;
        }
    }

    public static void call(Method method, Object bean, Object... arguments) throws Exception {
        try {
            method.invoke(bean, arguments);
        } catch (InvocationTargetException e) {
            ReflectionUtils.rethrowException(e.getTargetException());
        }
    }
}
