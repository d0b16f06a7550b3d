package dev.highlander.spring.internal.singleton;

import dev.highlander.spring.internal.scheduled.ScheduledMethod;
import dev.highlander.spring.internal.singleton.DirectCalls.Entry;
import dev.highlander.spring.internal.singleton.MethodCalls.Call;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationListener;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A bean in which {@link DirectCalls} searches. Its bytecode is read only on demand, so that the start does not grow with all beans. */
final class CallingBean {
    /** The folders into which Maven, Gradle and IntelliJ IDEA compile tests. */
    private static final Pattern TEST_OUTPUT =
            Pattern.compile("/(test-classes|classes/\\w+/(test|\\w+Test|testFixtures)|out/test/[^/]+)/$");

    private static final String TEST_COMPONENT = "org.springframework.boot.test.context.TestComponent";

    private final ConfigurableListableBeanFactory beans;
    private final SingletonAnnotations bean;
    private final Class<?> type;
    private final List<String> dependencies;

    /** The types of its fields, and their type arguments. They show what Spring injects lazily. */
    private final List<Class<?>> held = new ArrayList<>();

    /** The {@code @Bean} method, if the bean is a lambda. A lambda has no class file, and its body is in the class of that method. */
    private final @Nullable Method factory;

    private @Nullable MethodCalls calls;

    CallingBean(ConfigurableListableBeanFactory beans, SingletonAnnotations bean) {
        this.beans = beans;
        this.bean = bean;
        this.type = ClassUtils.getUserClass(bean.type());
        this.dependencies = List.of(beans.getDependenciesForBean(bean.name()));
        this.factory = type.isSynthetic() && bean.definition() instanceof RootBeanDefinition made
                ? made.getResolvedFactoryMethod()
                : null;
        try {
            ReflectionUtils.doWithFields(type, field -> hold(field.getGenericType()));
        } catch (IllegalStateException | TypeNotPresentException | LinkageError _) {
            // A field has a type of a library that is absent. The bean's dependencies still count.
        }
    }

    private void hold(Type declared) {
        if (declared instanceof ParameterizedType generic) {
            hold(generic.getRawType());
            Stream.of(generic.getActualTypeArguments()).forEach(this::hold);
        } else if (declared instanceof Class<?> plain && !plain.getName().startsWith("java.")) {
            held.add(plain);
        }
    }

    boolean is(SingletonAnnotations other) {
        return bean.name().equals(other.name());
    }

    boolean mayHave(SingletonAnnotations other) {
        if (is(other) || dependencies.contains(other.name())) {
            return true;
        }
        for (Class<?> each : held) {
            if (each.isAssignableFrom(other.type()) || BeanFactory.class.isAssignableFrom(each)) {
                return true;
            }
        }
        return false;
    }

    /** Whether this is a bean of the tests, and {@code other} one of the application. */
    boolean isTestOf(SingletonAnnotations other) {
        Class<?> source = source();
        return (isInTestOutput(source) && !isInTestOutput(ClassUtils.getUserClass(other.type())))
                || MergedAnnotations.search(MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                        .withEnclosingClasses(_ -> true)
                        .from(source)
                        .isPresent(TEST_COMPONENT);
    }

    private static boolean isInTestOutput(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source != null
                && TEST_OUTPUT.matcher(String.valueOf(source.getLocation())).find();
    }

    private Class<?> source() {
        return factory == null ? type : factory.getDeclaringClass();
    }

    MethodCalls calls() {
        if (calls == null) {
            calls = MethodCalls.in(source());
        }
        return calls;
    }

    /** Names one of its methods in messages. */
    String name(Method method) {
        return "the method " + method.getName() + "() of the bean \"" + bean.name() + "\"";
    }

    List<Method> methods() {
        return factory == null ? calls().declared() : List.of(factory);
    }

    /** Leaves out the callbacks of the start, and the helpers that these call. A helper with an annotation may have other callers. */
    List<Method> methodsAfterStart() {
        Set<Method> atStart = new HashSet<>();
        for (Method method : methods()) {
            if (mayBeOfStart(method)) {
                atStart.add(method);
                calls().reachedFrom(method).stream()
                        .filter(helper -> helper.getAnnotations().length == 0)
                        .forEach(atStart::add);
            }
        }
        return methods().stream()
                .filter(each -> !atStart.contains(each) && !isHelper(each))
                .toList();
    }

    /** Such a method counts only through its callers. An inner class may be the only one, and may belong to the start. */
    private boolean isHelper(Method method) {
        return factory == null && Modifier.isPrivate(method.getModifiers()) && method.getAnnotations().length == 0;
    }

    private boolean mayBeOfStart(Method method) {
        if (factory != null) { // a lambda does not show the event that it listens to
            return isCalledAtStart(method) || ApplicationListener.class.isAssignableFrom(type);
        }
        return isCalledAtStart(method)
                || AnnotatedElementUtils.hasAnnotation(method, Bean.class)
                || (method.getName().equals("start") && Lifecycle.class.isAssignableFrom(type))
                || (method.getName().equals("main") && Modifier.isStatic(method.getModifiers()));
    }

    private boolean isCalledAtStart(Method method) {
        return (factory == null ? Stream.of(method) : Stream.of(type.getDeclaredMethods()))
                .anyMatch(each -> UnguardedCalls.isCalledAtStart(each, bean));
    }

    /** Whether it is a schedule or a callback of the start. */
    boolean isCalledBySpring(Method method) {
        return isCalledAtStart(method) || !ScheduledMethod.annotations(method).isEmpty();
    }

    /** Returns the method by which this bean forwards calls to {@code target}, if it is a decorator. */
    Optional<Entry> asDecoratorOf(Entry target) {
        return implementationOf(target)
                .filter(own -> certainlyCalls(factory == null ? own : factory, target))
                .map(own -> new Entry(bean, own));
    }

    /** Whether {@code from} exists because this bean has the type of {@code target}, and runs only if the application calls it. */
    boolean onlyForwards(Method from, Entry target) {
        return implementationOf(target)
                .filter(own -> factory != null || own.equals(from))
                .isPresent();
    }

    /** Only a type of the application counts, because a library calls the methods of its own types, such as {@link Runnable}. */
    private Optional<Method> implementationOf(Entry target) {
        String name = target.method().getName();
        Class<?>[] parameters = target.method().getParameterTypes();
        boolean isShared = !is(target.bean())
                && Stream.concat(
                                ClassUtils.getAllInterfacesForClassAsSet(type).stream(),
                                Stream.<Class<?>>iterate(type, each -> each != null, Class::getSuperclass))
                        .filter(each -> each.isAssignableFrom(target.bean().type()))
                        .flatMap(each -> Stream.ofNullable(ReflectionUtils.findMethod(each, name, parameters)))
                        .anyMatch(declared -> SingletonAnnotations.isOfApplication(declared.getDeclaringClass()));
        return Optional.ofNullable(isShared ? ReflectionUtils.findMethod(type, name, parameters) : null)
                .filter(own -> !UnguardedCalls.hasCallingAnnotation(own) && !bean.isEntry(own));
    }

    boolean certainlyCalls(Method from, Entry target) {
        return calls().behind(from).anyMatch(call -> certainlyReaches(call, target));
    }

    /** Whether {@code call} is not known to reach another object. A type of the JDK, such as {@link Runnable}, says too little. */
    boolean mayReach(Call call, Entry target) {
        return typeOfReceiver(call, target)
                .filter(owner -> isReceiver(call, owner, target)
                        .orElseGet(() -> !call.owner().startsWith("java.")
                                && (isOnlyBean(owner)
                                        || dependencies.contains(target.bean().name()))))
                .isPresent();
    }

    /** A call through an interface or a superclass may reach another implementation, so its receiver must be known. */
    boolean certainlyReaches(Call call, Entry target) {
        Class<?> exact = ClassUtils.getUserClass(target.bean().type());
        return typeOfReceiver(call, target)
                .filter(owner -> isReceiver(call, owner, target).orElseGet(() -> owner == exact && isOnlyBean(owner)))
                .isPresent();
    }

    /** Empty unless the call fits the target. */
    private static Optional<Class<?>> typeOfReceiver(Call call, Entry target) {
        ClassLoader loader = target.bean().type().getClassLoader();
        return call.hasSignatureOf(target.method()) && ClassUtils.isPresent(call.owner(), loader)
                ? Optional.<Class<?>>of(ClassUtils.resolveClassName(call.owner(), loader))
                        .filter(owner -> owner.isAssignableFrom(target.bean().type()))
                : Optional.empty();
    }

    /** Says whether the call is made on the target's bean. Empty unless its receiver is {@code this}, or a field that has its value. */
    private Optional<Boolean> isReceiver(Call call, Class<?> owner, Entry target) {
        if (factory != null || call.receiver() == null) {
            return Optional.empty();
        }
        if (call.receiver().equals(Call.THIS)) {
            return Optional.of(is(target.bean()));
        }
        Object wanted = withoutProxy(instanceOf(target.bean()));
        Object value = withoutProxy(valueOf(call.receiver()));
        if (value instanceof Advised) { // a lazy or scoped proxy, whose target may not exist yet
            return Optional.of(true).filter(_ -> !call.owner().startsWith("java.") && isOnlyBean(owner));
        }
        return Optional.ofNullable(value).map(known -> isSame(known, wanted));
    }

    @SuppressWarnings("ReferenceEquality") // two beans of one class may be equal
    private static boolean isSame(Object one, @Nullable Object other) {
        return one == other;
    }

    private @Nullable Object valueOf(String fieldName) {
        Object instance = withoutProxy(instanceOf(bean));
        Field field = ReflectionUtils.findField(type, fieldName);
        return field != null && type.isInstance(instance) && field.trySetAccessible()
                ? ReflectionUtils.getField(field, instance)
                : null;
    }

    /** Creates no bean. */
    private @Nullable Object instanceOf(SingletonAnnotations of) {
        return beans.containsSingleton(of.name()) ? beans.getBean(of.name()) : null;
    }

    private static @Nullable Object withoutProxy(@Nullable Object bean) {
        Object target = bean == null ? null : AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : withoutProxy(target);
    }

    private boolean isOnlyBean(Class<?> owner) {
        return Stream.of(beans.getBeanNamesForType(owner, true, false))
                        .filter(name -> !ScopedProxyUtils.isScopedTarget(name))
                        .count()
                <= 1; // none, if a proxy hides the class
    }
}
