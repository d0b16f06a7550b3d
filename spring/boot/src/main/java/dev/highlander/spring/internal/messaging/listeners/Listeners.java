package dev.highlander.spring.internal.messaging.listeners;

import static dev.highlander.spring.internal.LibraryName.LIFECYCLES_STOP;

import dev.highlander.lock.Key;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.internal.Beans;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import dev.highlander.spring.internal.messaging.receiver.Stacks;
import dev.highlander.spring.internal.messaging.receiver.UnprotectedReason;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;

/** Takes control of the containers of an application's singleton listeners, and refuses or warns of those that it can't protect. */
public final class Listeners {
    private static final UnprotectedReason RETRIES_WITHOUT_KEY = new UnprotectedReason(
            "its retries go on after a lost key, because ending them could lose the message",
            "Set an outageGrace that covers all attempts and their pauses, or an outage of the lock service can halt the JVM.");

    /** How long the application may take to start a listener whose auto-startup is off, before a warning names it. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    /** How long the stop of a registry waits for handlers. It covers their default grace. */
    private static final long STOP_TIMEOUT_SECONDS = 30;

    private final ConfigurableListableBeanFactory beans;
    private final Map<Method, ListenerContainer> byMethod = new ConcurrentHashMap<>();
    private final Map<Object, ListenerSwitch> switchesByContainer = new ConcurrentHashMap<>();
    private final Map<Method, ListenerSwitch> switches = new ConcurrentHashMap<>();
    private final List<Listener> listeners = new ArrayList<>();
    private final AtomicBoolean hasStarted = new AtomicBoolean();
    private volatile Supplier<CompletableFuture<?>> onSwitch = () -> CompletableFuture.completedFuture(null);

    /** Is bound while a registry goes through its own containers. */
    private final ScopedValue<Boolean> isInRegistry = ScopedValue.newInstance();

    /** A listener method that is to run as a singleton. */
    private record Listener(Key key, Object bean, Method method) {}

    /** The bean through which the registries of containers reach the listeners. */
    public interface Owner {
        Listeners listeners();
    }

    public Listeners(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Call this before any bean is created. */
    public void replaceRegistries() {
        for (ListenerLibrary library : ListenerLibrary.values()) {
            library.replaceRegistry(beans);
        }
    }

    /** Empty if {@code bean} is not a known container. */
    public Optional<Receiver> ofBean(Object bean, String origin) {
        return ListenerLibrary.wrapContainer(bean, beans).map(container -> {
            container.unprotectedReason().ifPresent(obstacle -> obstacle.warn(origin));
            warnOfSubscription(container, origin);
            if (container.retriesWithoutKey()) {
                RETRIES_WITHOUT_KEY.warn(origin);
            }
            return container;
        });
    }

    /** Supplies the container of a listener method once the context starts. The library may not have created it before. */
    public Supplier<Receiver> ofMethod(Key key, Object bean, Method method) {
        Listener listener = new Listener(key, bean, method);
        listeners.add(listener);
        return () -> containerOf(listener);
    }

    public boolean hasMethods() {
        return !listeners.isEmpty();
    }

    /** Refuses a listener method whose container is unknown. */
    public void requireContainers() {
        listeners.stream().filter(each -> !isMocked(each.key())).forEach(this::containerOf);
    }

    /** Whether a test has replaced the listener of {@code key} with a mock that got no container. Known once the context starts. */
    public boolean isMocked(Key key) {
        return listeners.stream()
                .anyMatch(each ->
                        each.key().equals(key) && !byMethod.containsKey(each.method()) && Beans.isMock(each.bean()));
    }

    private Receiver containerOf(Listener listener) {
        Method method = listener.method();
        ListenerContainer container = byMethod.get(method);
        if (container == null && listener.bean() instanceof ScopedObject) {
            throw new UnprotectedReason(
                            "its bean has a scope such as @RefreshScope, so each new bean would get another container",
                            "Remove that scope, and read the settings that change from another bean.")
                    .refusal(describeMethod(method));
        }
        if (container == null) {
            throw new UnprotectedReason(
                            "its container is not in Spring's default endpoint registry, so Highlander can't keep it from starting",
                            "Use the default registry, or define the container as a bean with @ClusterSingleton.")
                    .refusal(describeMethod(method));
        }
        return container;
    }

    static boolean isSingleton(@Nullable Object bean, @Nullable Method method) {
        return bean != null
                && method != null
                && AnnotatedElementUtils.hasAnnotation(declaredMethod(bean, method), ClusterSingleton.class);
    }

    /** Takes control of the container that a library has created for a method that {@link #isSingleton}. */
    void adoptContainer(@Nullable Object bean, @Nullable Method invoked, @Nullable Object created) {
        Method method = declaredMethod(Objects.requireNonNull(bean), Objects.requireNonNull(invoked));
        String origin = describeMethod(method);
        Object raw = Objects.requireNonNull(created);
        ListenerContainer container = ListenerLibrary.wrapContainer(raw, beans)
                .orElseThrow(() -> new UnprotectedReason(
                                "Highlander can't see when the handlers of its "
                                        + raw.getClass().getSimpleName() + " have ended",
                                "Give it a containerFactory of the type that Spring Boot uses by default.")
                        .refusal(origin));
        if (byMethod.putIfAbsent(method, container) != null) {
            throw new UnprotectedReason(
                            "it has retry topics or several listener annotations, and a key covers only one container",
                            "Use one annotation on each method, and retry in place, as Kafka's DefaultErrorHandler does.")
                    .refusal(origin);
        }
        container.unprotectedReason().ifPresent(obstacle -> {
            throw obstacle.refusal(origin);
        });
        warnOfSubscription(container, origin);
        boolean isRetried = Beans.isRetried(method, AopProxyUtils.ultimateTargetClass(bean));
        if (container.retriesWithoutKey() || (isRetried && !container.endRetriesWithKey(bean, method))) {
            RETRIES_WITHOUT_KEY.warn(origin);
        }
        if (ListenerLibrary.hasAutoStartupFalse(method)) {
            throw new UnprotectedReason(
                            "it has autoStartup = \"false\", which may mean that Highlander or that your code is to start it."
                                    + " So it might never listen, or listen too early",
                            "Remove that attribute if Highlander is to start it. If your code starts it, write autoStartup = \"#{false}\".")
                    .refusal(origin);
        }
        ListenerSwitch wanted = new ListenerSwitch(container, this::switched);
        if (!((SmartLifecycle) raw).isAutoStartup()) {
            wanted.turnOff();
        }
        switches.put(method, wanted);
        switchesByContainer.put(raw, wanted);
    }

    /** Calls {@code listener} when the application has switched listeners on or off. It returns the end of their stops. */
    public void whenSwitched(Supplier<CompletableFuture<?>> listener) {
        onSwitch = listener;
    }

    private void switched() {
        CompletableFuture<?> _ = onSwitch.get();
    }

    public boolean isSwitchedOff(Key key) {
        return listeners.stream().anyMatch(each -> each.key().equals(key) && isSwitchedOff(each.method()));
    }

    private boolean isSwitchedOff(Method method) {
        ListenerSwitch wanted = switches.get(method);
        return wanted != null && wanted.isOff();
    }

    /** Call this when the context starts. Only the first call counts. */
    public void expectStarts() {
        if (!hasStarted.getAndSet(true) && !switches.isEmpty() && isCandidate()) {
            warnUnlessStartedIn(START_TIMEOUT);
        }
    }

    public void warnUnlessStartedIn(Duration time) {
        UnprotectedReason never = new UnprotectedReason(
                "its auto-startup is off and the application has never started it, so it does not listen on this instance",
                "Start its container or the registry, or turn auto-startup on, unless this instance is not to listen.");
        switches.forEach((method, each) -> each.ifStillOffAfter(time, () -> never.warn(describeMethod(method))));
    }

    public void close() {
        switches.values().forEach(ListenerSwitch::close);
    }

    private boolean isCandidate() {
        Binder settings =
                Binder.get(beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class));
        return Stream.of("highlander.enabled", "highlander.candidate")
                .allMatch(name -> settings.bind(name, Boolean.class).orElseGet(() -> true));
    }

    /** The library decides which listeners a start switches on, because its rule for auto-startup differs by version. */
    void startRegistry(Runnable start) {
        runWithStandIns(start);
    }

    /** Called when the registry of {@code containers} is stopped. If Spring does that, it stops the singletons too. */
    void stopRegistry(Collection<?> containers, Runnable stopOthers) {
        List<ListenerSwitch> ours = switchesOf(containers);
        if (!ours.isEmpty() && !Stacks.isIn(Thread.currentThread(), LIFECYCLES_STOP)) {
            ours.forEach(ListenerSwitch::turnOff);
            CompletableFuture<?> stopped = onSwitch.get();
            boolean isInHandler = byMethod.values().stream()
                    .flatMap(ListenerContainer::consumerThreads)
                    .anyMatch(Thread.currentThread()::equals);
            if (!isInHandler) { // a handler would wait for itself
                stopped.copy()
                        .completeOnTimeout(null, STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .join();
            }
        }
        runWithStandIns(stopOthers);
    }

    private List<ListenerSwitch> switchesOf(Collection<?> containers) {
        return containers.stream()
                .flatMap(each -> Stream.ofNullable(switchesByContainer.get(each)))
                .toList();
    }

    private void runWithStandIns(Runnable action) {
        boolean _ = withStandIns(() -> {
            action.run();
            return true;
        });
    }

    /** Runs a method of a registry that goes through its containers. */
    boolean withStandIns(BooleanSupplier method) {
        return ScopedValue.where(isInRegistry, true).call(method::getAsBoolean);
    }

    private static void warnOfSubscription(ListenerContainer container, String origin) {
        if (container.hasTemporarySubscription()) {
            new UnprotectedReason(
                            "its subscription ends with its consumer, so messages are lost during each takeover",
                            "Use a durable queue or subscription, unless that loss does no harm.")
                    .warn(origin);
        }
    }

    /**
     * Returns the containers that a registry lists. The registry itself gets a stand-in for that of a singleton. The application gets it
     * only while it is switched off, so that it can start it with all others.
     */
    @SuppressWarnings("unchecked") // a stand-in has the interfaces of its container
    <C> List<C> listed(Collection<C> all) {
        List<C> listed = new ArrayList<>();
        for (C each : all) {
            ListenerSwitch wanted = switchesByContainer.get(each);
            if (wanted != null && isInRegistry.isBound()) {
                listed.add((C) wanted.standInFor(each));
            } else if (wanted == null || wanted.isOff()) {
                listed.add(each);
            }
        }
        return List.copyOf(listed);
    }

    private static Method declaredMethod(Object bean, Method method) {
        return AopUtils.getMostSpecificMethod(method, AopProxyUtils.ultimateTargetClass(bean));
    }

    private static String describeMethod(Method method) {
        return "The method " + method.getName() + " of "
                + method.getDeclaringClass().getName();
    }
}
