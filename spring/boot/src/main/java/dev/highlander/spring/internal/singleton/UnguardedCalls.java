package dev.highlander.spring.internal.singleton;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.internal.Beans;
import dev.highlander.spring.internal.SetupException;
import dev.highlander.spring.internal.messaging.listeners.ListenerLibrary;
import dev.highlander.spring.internal.scheduled.ScheduledMethod;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.context.Lifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/**
 * Finds ways in which a singleton's method runs without Highlander. Spring may call it on every instance, or its work may go on
 * in another thread after it has returned. Both would silently run several copies.
 */
final class UnguardedCalls {
    /**
     * Annotations that make Spring call a method, in addition to all annotations whose name ends in {@code Listener}. Simple
     * names, because most of their libraries may be absent.
     */
    private static final Set<String> ANNOTATIONS = Set.of(
            "PostConstruct",
            "PreDestroy",
            "Autowired",
            "Inject",
            "RequestMapping",
            "MessageMapping",
            "ServiceActivator",
            "InboundChannelAdapter",
            "ReadOperation",
            "WriteOperation",
            "DeleteOperation",
            "ManagedOperation");

    /** Further annotations by which Spring and other libraries call a method. {@code HttpMethod} is on those of JAX-RS. */
    private static final Pattern CALLING =
            Pattern.compile("\\w*(Listener|Mapping|Job|Tool)|Scheduled|Schedules|Recurring|HttpExchange|HttpMethod");

    /** Annotations that make a method the source or a step of a flow of Spring Integration. */
    private static final Set<String> FLOW_STEPS = Set.of("InboundChannelAdapter", "ServiceActivator");

    /** Interfaces whose methods Spring calls while the application starts. */
    private static final List<Class<?>> AT_START = List.of(
            InitializingBean.class, SmartInitializingSingleton.class, ApplicationRunner.class, CommandLineRunner.class);

    /** Interfaces whose methods Spring calls on every bean that implements them. */
    private static final List<Class<?>> INTERFACES = Stream.concat(
                    AT_START.stream(),
                    Stream.of(DisposableBean.class, AutoCloseable.class, FactoryBean.class, Lifecycle.class))
            .toList();

    /** The events of an application's start, by their simple names. */
    private static final Pattern START_EVENT =
            Pattern.compile("(Application(Started|Ready)|Context(Refreshed|Started)|\\w*WebServerInitialized)Event");

    /** Destroy methods that Spring infers for a bean made by a {@code @Bean} method. */
    private static final Set<String> INFERRED = Set.of("close", "shutdown");

    /**
     * Return types that stand for work which outlives the call. Full names, because an application may have its own class
     * {@code Subscription}.
     */
    private static final Set<String> HANDLES = Set.of(
            "io.reactivex.disposables.Disposable",
            "io.reactivex.rxjava3.disposables.Disposable",
            "java.lang.Process",
            "java.lang.Thread",
            "java.util.concurrent.Flow$Subscription",
            "kotlinx.coroutines.Deferred",
            "kotlinx.coroutines.Job",
            "org.reactivestreams.Subscription",
            "reactor.core.Disposable");

    /** Kotlin's compiler adds a parameter of this type to each suspend function. */
    private static final String CONTINUATION = "kotlin.coroutines.Continuation";

    private static final Set<String> HANDLERS = Set.of("KafkaHandler", "RabbitHandler");

    private static final Set<String> ASYNC = Set.of("Async", "Asynchronous");

    /** The methods that run a bean as a whole. Spring may call {@code stop} at any time, because that makes no second copy. */
    static final Set<String> ENTRIES = Set.of("run", "start");

    /**
     * A call that Spring makes by itself.
     *
     * @param why why Spring makes the call
     * @param remedy how to avoid the call
     */
    private record Call(String why, String remedy) {}

    private UnguardedCalls() {}

    /**
     * Checks a method that is a singleton.
     *
     * @param definition the definition of its bean, if there is one
     * @throws SetupException if the method can run without Highlander
     */
    static void refuse(String origin, Method method, Class<?> type, @Nullable BeanDefinition definition) {
        if (Stream.of(method.getParameterTypes())
                .anyMatch(each -> each.getName().equals(CONTINUATION))) {
            throw SingletonProblems.suspends(origin);
        }
        if (annotations(method).stream().anyMatch(each -> HANDLERS.contains(simpleName(each)))) {
            throw SingletonProblems.sharesListener(origin);
        }
        refuseLostSchedule(origin, method);
        refuseAsync(origin, method, type);
        if (returnsBeforeItsEnd(method.getReturnType())) {
            throw SingletonProblems.returnsAtOnce(
                    origin, "returns a " + method.getReturnType().getSimpleName());
        }
        refuseCall(origin, method, call(method, type, INTERFACES.stream(), definition));
    }

    /**
     * Checks a bean that is a singleton as a whole.
     *
     * @param definition the definition of the bean, if there is one
     * @throws SetupException if the bean can run without Highlander
     */
    static void refuse(String origin, Class<?> type, @Nullable BeanDefinition definition) {
        if (Beans.isA(type, "io.debezium.engine.DebeziumEngine")) {
            throw SingletonProblems.runsOnlyOnce(origin);
        }
        if (TaskScheduler.class.isAssignableFrom(type)) {
            throw SingletonProblems.isScheduler(origin);
        }
        MethodFilter entries = method -> ENTRIES.contains(method.getName());
        for (Method entry : MethodIntrospector.selectMethods(type, entries)) {
            refuseLostSchedule(origin, entry);
            refuseAsync(origin, entry, type);
            // Highlander starts a lifecycle bean itself. ChildFactory refuses the bean if Spring would start it too.
            Stream<Class<?>> others = INTERFACES.stream().filter(each -> each != Lifecycle.class);
            refuseCall(origin, entry, call(entry, type, others, definition));
        }
    }

    /** Explains why a bean has nothing to run, if the reason is an override of its {@code @Scheduled} method. */
    static void refuseLostSchedules(String origin, Class<?> type) {
        MethodFilter all = _ -> true;
        MethodIntrospector.selectMethods(type, all).forEach(method -> refuseLostSchedule(origin, method));
    }

    /** An override without its own {@code @Scheduled} would run as a loop, which its author does not expect. */
    private static void refuseLostSchedule(String origin, Method method) {
        if (ScheduledMethod.annotations(method).isEmpty() && annotations(method).isPresent(Scheduled.class)) {
            throw SingletonProblems.lostSchedule(origin, method.getName());
        }
    }

    private static void refuseCall(String origin, Method method, Optional<Call> call) {
        if (call.isPresent()) {
            throw SingletonProblems.calledBySpring(
                    origin, method.getName(), call.get().why(), remedy(method, call.get()));
        }
    }

    private static String remedy(Method method, Call call) {
        if (!ScheduledMethod.annotations(method).isEmpty()) {
            return call.remedy()
                    + " For a guarded run whenever an instance gets the key, add a second @Scheduled(initialDelay = 0). It may come only"
                    + " after the application is ready. If that is too late, add a start-up method of its own that calls "
                    + method.getName() + "(). That call runs unguarded on every instance.";
        }
        if (annotations(method).stream().map(UnguardedCalls::simpleName).anyMatch(FLOW_STEPS::contains)) {
            return "Put @ClusterSingleton on the bean that the messages come from instead: an IntegrationFlow, an inbound adapter, or a"
                    + " @Bean method with @InboundChannelAdapter that returns a MessageSource. docs/reference/flows.md shows how.";
        }
        if (isMessageListener(method)
                && ListenerLibrary.ofListenerMethod(method).isEmpty()) {
            return "Highlander starts only the listener methods of Kafka, JMS and RabbitMQ. Start and stop this listener's container"
                    + " in a ChildSpec.component instead, as \"Other listeners\" in docs/reference/listeners.md shows.";
        }
        return call.remedy()
                + " For work at the start, add @Scheduled(initialDelay = 0), which runs it once in each term, and so again after each"
                + " takeover. Without @Scheduled it is a loop, which Highlander calls again whenever it returns.";
    }

    /** Whether any library calls {@code method} with messages, as opposed to the application's own events. */
    static boolean isMessageListener(Method method) {
        MergedAnnotations annotations = annotations(method);
        return !annotations.isPresent(EventListener.class)
                && annotations.stream()
                        .map(UnguardedCalls::simpleName)
                        .anyMatch(name -> name.endsWith("Listener") || HANDLERS.contains(name));
    }

    /** Whether an annotation makes a library call {@code method}, as for a schedule, a request or a message. */
    static boolean hasCallingAnnotation(Method method) {
        return annotations(method).stream()
                .map(UnguardedCalls::simpleName)
                .anyMatch(name ->
                        ANNOTATIONS.contains(name) || CALLING.matcher(name).matches());
    }

    /** Whether Spring calls {@code method} of {@code bean} while the application starts. */
    static boolean isCalledAtStart(Method method, SingletonAnnotations bean) {
        MergedAnnotations annotations = annotations(method);
        MergedAnnotation<EventListener> listener = annotations.get(EventListener.class);
        Stream<Class<?>> events = Stream.concat(
                listener.isPresent() ? Stream.of(listener.getClassArray("classes")) : Stream.empty(),
                listener.isPresent() || method.getName().equals("onApplicationEvent")
                        ? Stream.of(method.getParameterTypes())
                        : Stream.empty());
        return events.anyMatch(
                        event -> START_EVENT.matcher(event.getSimpleName()).matches())
                || annotations.stream().anyMatch(each -> simpleName(each).equals("PostConstruct"))
                || AT_START.stream().anyMatch(each -> declares(each, method, bean.type()))
                || (bean.definition() instanceof AbstractBeanDefinition known
                        && names(known.getInitMethodNames(), method));
    }

    private static boolean declares(Class<?> callbacks, Method method, Class<?> type) {
        return callbacks.isAssignableFrom(type)
                && ClassUtils.hasMethod(callbacks, method.getName(), method.getParameterTypes());
    }

    private static Optional<Call> call(
            Method method, Class<?> type, Stream<Class<?>> interfaces, @Nullable BeanDefinition definition) {
        return byAnnotation(method)
                .or(
                        () -> interfaces
                                .filter(each -> declares(each, method, type))
                                .findFirst()
                                .map(
                                        each -> new Call(
                                                "it is a method of " + each.getSimpleName(),
                                                "Move the work to a method that only Highlander calls, and put @ClusterSingleton on that.")))
                .or(() -> byDefinition(method, definition));
    }

    private static Optional<Call> byAnnotation(Method method) {
        return annotations(method).stream()
                .filter(each -> !isGuardedListener(each, method) && !isOperationOfSpring(each))
                .filter(each -> {
                    String name = simpleName(each);
                    return ANNOTATIONS.contains(name) || name.endsWith("Listener");
                })
                .findFirst()
                .map(each -> "@" + simpleName(each.getRoot()))
                .map(name -> new Call("it has " + name, "Remove " + name + "."));
    }

    /** Whether this is the annotation of a listener that Highlander starts, one that is composed of it, or one of its own annotations. */
    private static boolean isGuardedListener(MergedAnnotation<?> annotation, Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, ClusterSingleton.class)
                && ScheduledMethod.annotations(method).isEmpty()
                && ListenerLibrary.ofListenerMethod(method)
                        .filter(library -> annotations(annotation.getType()).isPresent(library.annotation())
                                || annotation.getMetaTypes().stream()
                                        .anyMatch(type -> type.getName().equals(library.annotation())))
                        .isPresent();
    }

    /** Spring Integration offers the start of each endpoint over JMX, which the application can't change. */
    private static boolean isOperationOfSpring(MergedAnnotation<?> annotation) {
        return simpleName(annotation).equals("ManagedOperation")
                && annotation.getSource() instanceof Method declared
                && !SingletonAnnotations.isOfApplication(declared.getDeclaringClass());
    }

    private static Optional<Call> byDefinition(Method method, @Nullable BeanDefinition definition) {
        if (!(definition instanceof AbstractBeanDefinition known)) {
            return Optional.empty();
        }
        if (names(known.getInitMethodNames(), method)) {
            return Optional.of(new Call(
                    "it is the init method of its bean", "Remove the init method from the definition of the bean."));
        }
        String[] destroy = known.getDestroyMethodNames();
        boolean inferred = destroy != null
                && List.of(destroy).contains(AbstractBeanDefinition.INFER_METHOD)
                && INFERRED.contains(method.getName())
                && Modifier.isPublic(method.getModifiers());
        return inferred || names(destroy, method)
                ? Optional.of(new Call(
                        "it is the destroy method of its bean",
                        "Give the method another name, or give the bean another destroy method."))
                : Optional.empty();
    }

    /** After ahead-of-time processing, the name of a private method is prefixed with its class. */
    private static boolean names(String @Nullable [] names, Method method) {
        return names != null
                && Stream.of(names)
                        .map(name -> name.substring(name.lastIndexOf('.') + 1))
                        .anyMatch(method.getName()::equals);
    }

    private static void refuseAsync(String origin, Method method, Class<?> type) {
        if (Stream.concat(annotations(method).stream(), annotations(type).stream())
                .anyMatch(each -> ASYNC.contains(simpleName(each)))) {
            throw SingletonProblems.returnsAtOnce(origin, "is @Async");
        }
    }

    private static MergedAnnotations annotations(AnnotatedElement element) {
        return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY);
    }

    private static String simpleName(MergedAnnotation<?> annotation) {
        return annotation.getType().getSimpleName();
    }

    private static boolean returnsBeforeItsEnd(Class<?> result) {
        return result != void.class
                && (Future.class.isAssignableFrom(result)
                        || CompletionStage.class.isAssignableFrom(result)
                        || HANDLES.contains(result.getName())
                        || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null);
    }
}
