package dev.highlander.spring.internal.singleton;

import dev.highlander.spring.internal.SetupException;
import dev.highlander.spring.internal.scheduled.ScheduledJobs;
import dev.highlander.spring.internal.scheduled.ScheduledMethod;
import dev.highlander.spring.internal.scheduled.ScheduledProcessor;
import dev.highlander.spring.internal.singleton.MethodCalls.Call;
import dev.highlander.supervisor.Restart;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodIntrospector;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

/**
 * Finds scheduled methods and start-up callbacks that call the method of a loop. ShedLock locks such a call, so its users expect that of
 * {@code @ClusterSingleton} too. Here the call would run on every instance, and the loop would repeat the work.
 */
record LoopCalls(ConfigurableListableBeanFactory beans, List<Loop> loops) {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    /** A method that Highlander calls on a thread of its own, without a schedule. */
    record Loop(SingletonAnnotations bean, Method method, Restart restart) {}

    /**
     * Warns of each such call in {@code all} beans. Reads nothing if there is no loop.
     *
     * @throws SetupException if a schedule certainly calls a loop that is always restarted
     */
    static void check(ConfigurableListableBeanFactory beans, List<SingletonAnnotations> all) {
        List<Loop> loops = all.stream().flatMap(SingletonAnnotations::loops).toList();
        if (!loops.isEmpty()) {
            all.forEach(new LoopCalls(beans, loops)::check);
        }
    }

    private void check(SingletonAnnotations caller) {
        Class<?> type = ClassUtils.getUserClass(caller.type());
        if (!SingletonAnnotations.isOfApplication(type)) {
            return;
        }
        MethodFilter isEntry = method -> isScheduled(method) || UnguardedCalls.isCalledAtStart(method, caller);
        Set<Method> entries = MethodIntrospector.selectMethods(type, isEntry);
        if (entries.isEmpty()) {
            return;
        }
        // A lambda has no class file. Its body is in the class of the @Bean method that returns it.
        Method factory = type.isSynthetic() && caller.definition() instanceof RootBeanDefinition made
                ? made.getResolvedFactoryMethod()
                : null;
        MethodCalls calls = MethodCalls.in(factory == null ? type : factory.getDeclaringClass());
        for (Method entry : factory == null ? entries : Set.of(factory)) {
            for (Loop loop : loops) {
                if (calls.behind(entry).anyMatch(call -> reaches(call, caller, loop))) {
                    report(caller, entry, calls, loop);
                }
            }
        }
    }

    private void report(SingletonAnnotations caller, Method entry, MethodCalls calls, Loop loop) {
        String origin = loop.bean().origin(loop.method());
        String name = entry.getName() + "() of the bean \"" + caller.name() + "\"";
        String doubt = calls.behind(entry).anyMatch(call -> certainlyReaches(call, caller, loop))
                ? ""
                : " Ignore this warning if the call reaches another implementation.";
        if (!isScheduled(entry)) {
            LOG.log(
                    Level.WARNING,
                    SingletonProblems.loopAtStart(origin, name, loop.restart()).getMessage() + doubt);
            return;
        }
        SetupException problem = SingletonProblems.loopInSchedule(origin, name, loop.restart());
        if (loop.restart() == Restart.ALWAYS
                && calls.by(entry).anyMatch(call -> call.isUnconditional() && certainlyReaches(call, caller, loop))
                && isOn(entry)) {
            throw problem;
        }
        LOG.log(Level.WARNING, problem.getMessage() + doubt);
    }

    private boolean reaches(Call call, SingletonAnnotations caller, Loop loop) {
        return receiver(call, loop)
                .filter(type -> isOnlyBean(type) || uses(caller, loop))
                .isPresent();
    }

    /** A call through an interface or a superclass may reach an implementation that is not a bean, such as a lambda. */
    private boolean certainlyReaches(Call call, SingletonAnnotations caller, Loop loop) {
        return receiver(call, loop)
                        .filter(ClassUtils.getUserClass(loop.bean().type())::equals)
                        .filter(this::isOnlyBean)
                        .isPresent()
                && uses(caller, loop);
    }

    /** The type through which {@code call} may reach the loop. A type of the JDK, such as {@link Runnable}, says too little. */
    private Optional<Class<?>> receiver(Call call, Loop loop) {
        ClassLoader loader = loop.bean().type().getClassLoader();
        return call.hasSignatureOf(loop.method())
                        && !call.owner().startsWith("java.")
                        && ClassUtils.isPresent(call.owner(), loader)
                ? Optional.<Class<?>>of(ClassUtils.resolveClassName(call.owner(), loader))
                        .filter(type -> type.isAssignableFrom(loop.bean().type()))
                : Optional.empty();
    }

    private boolean isOnlyBean(Class<?> type) {
        return beans.getBeanNamesForType(type, true, false).length <= 1; // none, if a proxy hides the class
    }

    private boolean uses(SingletonAnnotations caller, Loop loop) {
        String used = loop.bean().name();
        return caller.name().equals(used)
                || List.of(beans.getDependenciesForBean(caller.name())).contains(used);
    }

    private static boolean isScheduled(Method method) {
        return !ScheduledMethod.annotations(method).isEmpty();
    }

    /** Leaves out methods with a result, because Spring calls a reactive one only once. */
    private boolean isOn(Method entry) {
        return entry.getReturnType() == void.class
                && beans.getBeansOfType(ScheduledProcessor.class).values().stream()
                        .anyMatch(processor -> ScheduledJobs.isOn(processor, entry));
    }
}
