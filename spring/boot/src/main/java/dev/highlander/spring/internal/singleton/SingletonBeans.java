package dev.highlander.spring.internal.singleton;

import dev.highlander.Highlander;
import dev.highlander.lock.Key;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.internal.SetupException;
import dev.highlander.spring.internal.messaging.listeners.ListenerLibrary;
import dev.highlander.spring.internal.scheduled.ScheduledMethod;
import dev.highlander.supervisor.ChildSpec;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.MethodIntrospector;
import org.springframework.util.ReflectionUtils.MethodFilter;

/**
 * Finds the singletons that an application defines: its {@link ChildSpec} beans, and the beans and methods that have {@link
 * ClusterSingleton}.
 */
final class SingletonBeans {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    /** The scope of Spring Cloud's {@code @RefreshScope}. Its beans are made anew when the configuration changes. */
    private static final String REFRESH = "refresh";

    /** The scopes that have one bean at a time behind their proxy. {@code application} is the servlet container's scope. */
    private static final Set<String> ONE_AT_A_TIME = Set.of("application", REFRESH);

    private final ConfigurableListableBeanFactory beans;
    private final ChildFactory children;
    private final List<SingletonBean> found = new ArrayList<>();
    private final List<RefreshedSchedule> refreshed = new ArrayList<>();
    private final Set<String> names = new HashSet<>();

    /** {@code names} are those of all beans with {@link ClusterSingleton}, even if their schedules are off. */
    record Found(List<SingletonBean> singletons, List<RefreshedSchedule> refreshed, Set<String> names) {}

    private SingletonBeans(ConfigurableListableBeanFactory beans, ChildFactory children) {
        this.beans = beans;
        this.children = children;
    }

    /**
     * Finds and checks all singletons. {@code timeoutOfSpring} is how long Spring waits for a lifecycle phase to stop.
     * {@code anewEachTerm} is the default of {@link ClusterSingleton#anewEachTerm}.
     *
     * @throws SetupException if a singleton can't be run, or two have the same key
     */
    static Found find(
            ConfigurableListableBeanFactory beans,
            Highlander highlander,
            Duration timeoutOfSpring,
            boolean anewEachTerm) {
        SingletonBeans search =
                new SingletonBeans(beans, new ChildFactory(beans, highlander, timeoutOfSpring, anewEachTerm));
        List<SingletonAnnotations> all = new ArrayList<>();
        SingletonAnnotations.all(beans).forEach(bean -> {
            all.add(bean);
            search.inspectBean(bean);
        });
        DirectCalls.check(beans, all, search.found);
        refuseDuplicates(search.found);
        search.found.forEach(singleton -> refuseWhatCannotRun(highlander, singleton));
        return new Found(List.copyOf(search.found), List.copyOf(search.refreshed), Set.copyOf(search.names));
    }

    private void inspectBean(SingletonAnnotations annotations) {
        String name = annotations.name();
        annotations.refuseUnguardedCalls();
        ClusterSingleton onBean = annotations.onBean();
        if (annotations.areThere()) {
            names.add(name);
            Coroutines.warnIfOld(annotations.origin(), annotations.type());
        }
        if (onBean != null && !annotations.scheduled().isEmpty()) {
            requireOne(name, annotations.origin());
            addSchedule(
                    name,
                    annotations.origin(),
                    annotations.scheduled().stream().collect(Collectors.toMap(method -> method, _ -> onBean)));
        } else if (onBean != null || ChildSpec.class.isAssignableFrom(annotations.type())) {
            requireOne(name, annotations.origin());
            warnOfRefresh(name, annotations.origin());
            found.add(children.ofBean(name, annotations.origin(), onBean));
        }
        if (onBean != null && SingletonAnnotations.isOfApplication(annotations.type())) {
            warnOfListeners(annotations);
        }
        Map<Object, Map<Method, ClusterSingleton>> schedulesByKey = new LinkedHashMap<>();
        annotations.onMethods().forEach((method, annotation) -> {
            String origin = annotations.origin(method);
            requireOne(name, origin);
            if (ListenerLibrary.ofListenerMethod(method).isPresent()) {
                children.ofListener(name, origin, method, annotation).ifPresent(found::add);
            } else if (ScheduledMethod.annotations(method).isEmpty()) {
                warnOfRefresh(name, origin);
                found.add(children.ofMethod(name, origin, method, annotation));
            } else {
                schedulesByKey
                        .computeIfAbsent(keyOf(annotation, origin), _ -> new LinkedHashMap<>())
                        .put(method, annotation);
            }
        });
        schedulesByKey.values().forEach(methods -> addSchedule(name, annotations.origin(methods.keySet()), methods));
    }

    /** Returns the attribute's text if it is no valid key. That is refused later, and only if the schedule is on. */
    private Object keyOf(ClusterSingleton annotation, String origin) {
        try {
            return new AttributeValues(beans).key(annotation.value(), origin);
        } catch (IllegalArgumentException | SetupException _) {
            return annotation.value();
        }
    }

    private static void warnOfListeners(SingletonAnnotations bean) {
        MethodFilter unguarded = method ->
                UnguardedCalls.isMessageListener(method) && !bean.onMethods().containsKey(method);
        for (Method listener : MethodIntrospector.selectMethods(bean.type(), unguarded)) {
            LOG.log(
                    Level.WARNING,
                    "{0} is a listener that runs on every instance, because the @ClusterSingleton of its bean does not cover it. Give the"
                            + " method a @ClusterSingleton with a key of its own. Another instance may hold that key, so share no state in memory.",
                    bean.origin(listener));
        }
    }

    private void addSchedule(String name, String origin, Map<Method, ClusterSingleton> methods) {
        Supplier<Optional<SingletonBean>> definition = () -> children.ofSchedule(name, origin, methods);
        Optional<SingletonBean> first = definition.get();
        first.ifPresent(found::add);
        if (isRefreshed(name)) {
            refreshed.add(new RefreshedSchedule(
                    origin, List.copyOf(methods.keySet()), new EmbeddedValueResolver(beans), definition, first));
        }
    }

    private void requireOne(String name, String origin) {
        // Spring counts a scoped proxy as one bean, even if it has a new target for each request.
        boolean isProxyOfMany = scopeBehindProxy(name)
                .filter(scope -> !ONE_AT_A_TIME.contains(scope))
                .isPresent();
        if (!beans.isSingleton(name) || isProxyOfMany) {
            throw SingletonProblems.notOneBean(origin);
        }
    }

    /** A loop blocks a refresh, which waits until all calls of the bean have returned. Later calls then wait for the refresh. */
    private void warnOfRefresh(String name, String origin) {
        if (isRefreshed(name)) {
            LOG.log(
                    Level.WARNING,
                    "{0} runs without end, and its bean has @RefreshScope. A refresh of the configuration waits until it has ended,"
                            + " and all callers of the bean wait for the refresh. Remove @RefreshScope, and read the settings that"
                            + " change from another bean.",
                    origin);
        }
    }

    private boolean isRefreshed(String name) {
        return scopeBehindProxy(name).filter(REFRESH::equals).isPresent();
    }

    private Optional<String> scopeBehindProxy(String name) {
        String target = ScopedProxyUtils.getTargetBeanName(name);
        return beans.containsBeanDefinition(target)
                ? Optional.of(String.valueOf(beans.getBeanDefinition(target).getScope()))
                : Optional.empty();
    }

    static void refuseDuplicates(List<SingletonBean> singletons) {
        Map<Key, SingletonBean> known = new HashMap<>();
        for (SingletonBean singleton : singletons) {
            SingletonBean earlier = known.putIfAbsent(singleton.key(), singleton);
            if (earlier != null) {
                throw SingletonProblems.duplicateKey(
                        singleton.key().toString(), inSentence(earlier.origin()), inSentence(singleton.origin()));
            }
        }
    }

    private static String inSentence(String origin) {
        return Character.toLowerCase(origin.charAt(0)) + origin.substring(1);
    }

    /** Wraps the child only to check it, so that a mistake fails the application's start. */
    static void refuseWhatCannotRun(Highlander highlander, SingletonBean singleton) {
        try {
            ChildSpec _ = highlander.wrap(singleton.key(), singleton.child());
        } catch (IllegalArgumentException e) {
            throw SingletonProblems.badSingleton(singleton.origin(), e);
        }
    }
}
