package dev.highlander.spring.internal.singleton;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;

/**
 * Tells which lifecycle beans Spring starts. Before Spring starts an auto-startup bean, it starts all plain lifecycle beans
 * that the bean depends on. Spring follows these dependencies even through beans without auto-startup.
 */
record AutoStartups(ConfigurableListableBeanFactory beans) {

    /** Returns the bean that makes Spring start the plain lifecycle bean {@code name}. */
    Optional<String> starterOf(String name) {
        // Creates these beans, as Spring does before it starts any. Their dependencies are unknown until then.
        beans.getBeansOfType(SmartLifecycle.class, false, false);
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

    /** Whether a dependency of an auto-startup bean on {@code name} would make Spring start a plain lifecycle bean. */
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

    /** For a factory bean, returns the factory itself, because Spring never starts the product. */
    private @Nullable Lifecycle lifecycle(String name) {
        return beans.getSingleton(name) instanceof Lifecycle lifecycle ? lifecycle : null;
    }
}
