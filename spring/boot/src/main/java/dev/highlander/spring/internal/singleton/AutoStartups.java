package dev.highlander.spring.internal.singleton;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;

/**
 * Tells which lifecycle beans Spring starts. Before one that starts by itself, it starts all plain ones that this depends on, even by
 * way of lifecycles that do not start by themselves.
 */
final class AutoStartups {
    private final ConfigurableListableBeanFactory beans;

    AutoStartups(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** The bean because of which Spring starts the plain lifecycle {@code name}. */
    Optional<String> starterOf(String name) {
        // Spring makes these before it starts the first, and only then it is known what they use.
        Map<String, SmartLifecycle> unused = beans.getBeansOfType(SmartLifecycle.class, false, false);
        return starterOf(name, new HashSet<>());
    }

    private Optional<String> starterOf(String name, Set<String> seen) {
        for (String user : beans.getDependentBeans(name)) {
            Lifecycle lifecycle = seen.add(user) ? lifecycle(user) : null;
            if (lifecycle != null) {
                Optional<String> starter = startsByItself(lifecycle) ? Optional.of(user) : starterOf(user, seen);
                if (starter.isPresent()) {
                    return starter;
                }
            }
        }
        return Optional.empty();
    }

    /** Whether Spring would start something else as well, if a bean that starts by itself depended on {@code name}. */
    boolean wouldFollowFrom(String name) {
        return wouldFollowFrom(name, new HashSet<>());
    }

    private boolean wouldFollowFrom(String name, Set<String> seen) {
        Lifecycle lifecycle = seen.add(name) ? lifecycle(name) : null;
        if (lifecycle == null || startsByItself(lifecycle)) {
            return false;
        }
        return !(lifecycle instanceof SmartLifecycle)
                || Stream.of(beans.getDependenciesForBean(name)).anyMatch(used -> wouldFollowFrom(used, seen));
    }

    private static boolean startsByItself(Lifecycle lifecycle) {
        return lifecycle instanceof SmartLifecycle smart && smart.isAutoStartup();
    }

    /** Of a factory bean, Spring starts the factory, never what that makes. */
    private @Nullable Lifecycle lifecycle(String name) {
        return beans.getSingleton(name) instanceof Lifecycle lifecycle ? lifecycle : null;
    }
}
