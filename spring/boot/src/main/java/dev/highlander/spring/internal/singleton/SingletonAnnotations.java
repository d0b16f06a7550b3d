package dev.highlander.spring.internal.singleton;

import dev.highlander.TermTask;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.internal.Beans;
import dev.highlander.spring.internal.scheduled.Schedule;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Task;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/**
 * Where a bean has {@link ClusterSingleton}.
 *
 * @param name the name of the bean
 * @param type its class, without a proxy
 * @param definition how Spring makes it, if Spring does
 * @param onBean the annotation of the bean as a whole
 * @param onMethods those of its methods
 * @param scheduled the {@code @Scheduled} methods that the annotation of the bean means: those without one of their own
 */
record SingletonAnnotations(
        String name,
        Class<?> type,
        @Nullable BeanDefinition definition,
        @Nullable ClusterSingleton onBean,
        Map<Method, ClusterSingleton> onMethods,
        List<Method> scheduled) {

    /** Besides schedules, all that can run as a whole. */
    private static final List<Class<?>> RUNNABLE =
            List.of(Runnable.class, Task.class, TermTask.class, Lifecycle.class, ChildSpec.class);

    /** The marks of all beans, also of beans that have no annotation. */
    static Stream<SingletonAnnotations> all(ConfigurableListableBeanFactory beans) {
        return Stream.of(beans.getBeanNamesForType(Object.class, true, false))
                .filter(name -> !ScopedProxyUtils.isScopedTarget(name) && !isAbstract(beans, name))
                .flatMap(name -> Stream.ofNullable(typeOf(beans, name)).map(type -> of(beans, name, type)));
    }

    private static boolean isAbstract(ConfigurableListableBeanFactory beans, String name) {
        return beans.containsBeanDefinition(name)
                && beans.getBeanDefinition(name).isAbstract();
    }

    /** The class that has the annotations. A proxy of interfaces hides it. */
    private static @Nullable Class<?> typeOf(ConfigurableListableBeanFactory beans, String name) {
        Class<?> type = AutoProxyUtils.determineTargetClass(beans, name);
        if (type == null || !Proxy.isProxyClass(type) || !beans.containsSingleton(name)) {
            return type;
        }
        Class<?> target = AopProxyUtils.ultimateTargetClass(beans.getBean(name));
        // Of a proxy that is not Spring's, only the definition of the bean knows the target.
        return Proxy.isProxyClass(target)
                        && beans.containsBeanDefinition(name)
                        && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition made
                        && made.getTargetType() != null
                ? made.getTargetType()
                : target;
    }

    static SingletonAnnotations of(ConfigurableListableBeanFactory beans, String name, Class<?> type) {
        ClusterSingleton onBean = Beans.annotationOf(beans, name, type);
        Map<Method, ClusterSingleton> onMethods =
                isOfSpring(type) || !AnnotationUtils.isCandidateClass(type, ClusterSingleton.class)
                        ? Map.of()
                        : methods(type);
        return new SingletonAnnotations(
                name,
                type,
                definition(beans, name),
                onBean,
                onMethods,
                onBean == null ? List.of() : scheduled(type, onMethods.keySet()));
    }

    /** These are many, and some can't be introspected. Spring's samples are applications. */
    private static boolean isOfSpring(Class<?> type) {
        return type.getName().startsWith("org.springframework.")
                && !type.getName().startsWith("org.springframework.samples.");
    }

    private static List<Method> scheduled(Class<?> type, Set<Method> withKeys) {
        MethodFilter scheduled = method -> !Schedule.annotations(method).isEmpty() && !withKeys.contains(method);
        return List.copyOf(MethodIntrospector.selectMethods(type, scheduled));
    }

    /** Of a bean behind a scoped proxy, that of the bean itself. */
    private static @Nullable BeanDefinition definition(ConfigurableListableBeanFactory beans, String name) {
        String target = ScopedProxyUtils.getTargetBeanName(name);
        String defined = beans.containsBeanDefinition(target) ? target : name;
        return beans.containsBeanDefinition(defined) ? beans.getMergedBeanDefinition(defined) : null;
    }

    private static Map<Method, ClusterSingleton> methods(Class<?> type) {
        MethodIntrospector.MetadataLookup<ClusterSingleton> annotation =
                method -> AnnotatedElementUtils.hasAnnotation(method, Bean.class)
                        ? null // it says that of the bean that it makes
                        : AnnotatedElementUtils.findMergedAnnotation(method, ClusterSingleton.class);
        return MethodIntrospector.selectMethods(type, annotation);
    }

    boolean areThere() {
        return onBean != null || !onMethods.isEmpty();
    }

    /** Whether a singleton's work begins with {@code method}, which may be that of an interface. */
    boolean isEntry(Method method) {
        Method own = AopUtils.getMostSpecificMethod(method, type);
        return onMethods.containsKey(own)
                || scheduled.contains(own)
                || (onBean != null && scheduled.isEmpty() && UnguardedCalls.ENTRIES.contains(own.getName()));
    }

    /** The bean, for people. */
    String origin() {
        return "The bean \"" + name + "\"";
    }

    /** A method of the bean, for people. */
    String origin(Method method) {
        return "The method " + method.getName() + " of the bean \"" + name + "\"";
    }

    /** @throws SetupException if one of the singletons takes a detour */
    void refuseUnguardedCalls() {
        if (!scheduled.isEmpty()) {
            if (runsBesides()) {
                throw SingletonProblems.runsBesides(origin(), scheduled.get(0).getName());
            }
            scheduled.forEach(method -> UnguardedCalls.refuse(origin(method), method, type, definition));
        } else if (onBean != null && !ChildSpec.class.isAssignableFrom(type)) {
            UnguardedCalls.refuse(origin(), type, definition);
        }
        onMethods.keySet().forEach(method -> UnguardedCalls.refuse(origin(method), method, type, definition));
    }

    /** Whether the bean could run as a whole, too: unless it does so by a method that is scheduled. */
    private boolean runsBesides() {
        int parameters = TermTask.class.isAssignableFrom(type) ? 1 : 0;
        boolean runIsScheduled = scheduled.stream()
                .anyMatch(method -> method.getName().equals("run") && method.getParameterCount() == parameters);
        return RUNNABLE.stream()
                .filter(each -> !runIsScheduled || each == Lifecycle.class || each == ChildSpec.class)
                .anyMatch(each -> each.isAssignableFrom(type));
    }
}
