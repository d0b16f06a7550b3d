package dev.highlander.spring.internal.singleton;

import dev.highlander.spring.internal.SetupException;
import dev.highlander.spring.internal.singleton.MethodCalls.Call;
import dev.highlander.supervisor.Restart;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Finds the calls that defeat {@code @ClusterSingleton}. ShedLock locks each call of a method, so its users expect that here too. But a
 * call of a job would run on any instance, beside the job's own runs. And a method that other code calls was not meant as a loop.
 */
final class DirectCalls {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    /** A method that only Highlander should call. */
    sealed interface Target {
        SingletonAnnotations bean();

        Method method();
    }

    /** A method that Highlander calls on a thread of its own, without a schedule. */
    record Loop(SingletonAnnotations bean, Method method, Restart restart) implements Target {}

    private record Job(SingletonAnnotations bean, Method method, String key, String name) implements Target {}

    /** A method whose call runs a target: the target itself, or the method of a decorator that forwards to it. */
    record Entry(SingletonAnnotations bean, Method method) {}

    private DirectCalls() {}

    /**
     * Searches those of {@code all} beans that have a reference to a loop or to a job of {@code singletons}.
     *
     * @throws SetupException if one certainly calls a job, or a loop that is always restarted
     */
    static void check(
            ConfigurableListableBeanFactory beans, List<SingletonAnnotations> all, List<SingletonBean> singletons) {
        List<Target> targets = new ArrayList<>();
        for (SingletonAnnotations bean : all) {
            if (bean.areThere()) {
                bean.loops().forEach(targets::add);
                singletons.stream()
                        .filter(singleton -> singleton.bean().equals(bean.name()))
                        .forEach(singleton -> addJobs(bean, singleton, targets));
            }
        }
        if (targets.isEmpty()) {
            return;
        }
        List<CallingBean> callers = all.stream()
                .filter(bean -> SingletonAnnotations.isOfApplication(bean.type()))
                .map(bean -> new CallingBean(beans, bean))
                .toList();
        targets.forEach(target -> check(callers, target));
    }

    /** ShedLock still locks each call of a method with its annotation. */
    private static void addJobs(SingletonAnnotations bean, SingletonBean singleton, List<Target> targets) {
        if (singleton.scheduled() != null) {
            singleton.scheduled().jobs().names().forEach((method, name) -> {
                if (!method.hasShedLock()) {
                    targets.add(
                            new Job(bean, method.annotated(), singleton.key().toString(), name));
                }
            });
        }
    }

    /** A decorator must implement the method even if nothing calls it. So it is no caller, but its own callers are searched too. */
    private static void check(List<CallingBean> callers, Target target) {
        List<Entry> entries = new ArrayList<>(List.of(new Entry(target.bean(), target.method())));
        for (int next = 0; next < entries.size(); next++) {
            Entry entry = entries.get(next);
            for (CallingBean caller : callers) {
                if (!caller.mayHave(entry.bean) || caller.isTestOf(target.bean())) {
                    continue;
                }
                caller.asDecoratorOf(entry)
                        .filter(decorator -> !entries.contains(decorator))
                        .ifPresent(entries::add);
                switch (target) {
                    case Loop loop -> checkLoop(caller, loop, entry);
                    case Job job -> checkJob(caller, job, entry);
                }
            }
        }
    }

    private static void checkJob(CallingBean caller, Job job, Entry entry) {
        if (caller.is(job.bean())) {
            return;
        }
        for (Method from : caller.methodsAfterStart()) {
            if (caller.certainlyCalls(from, entry) && !caller.onlyForwards(from, entry)) {
                throw SingletonProblems.calledJob(
                        job.bean().origin(job.method()), caller.name(from), job.key, job.name);
            }
        }
    }

    private static void checkLoop(CallingBean caller, Loop loop, Entry entry) {
        Set<Call> recursion = caller.is(loop.bean())
                ? Set.copyOf(caller.calls().behind(loop.method()).toList())
                : Set.of();
        for (Method from : caller.methods()) {
            List<Call> calls = caller.calls()
                    .behind(from)
                    .filter(call -> !recursion.contains(call) && caller.mayReach(call, entry))
                    .toList();
            if (calls.isEmpty() || caller.onlyForwards(from, entry)) {
                continue;
            }
            boolean isCertain = calls.stream().anyMatch(call -> caller.certainlyReaches(call, entry));
            SetupException problem =
                    SingletonProblems.calledLoop(loop.bean().origin(loop.method()), caller.name(from), loop.restart());
            if (isCertain && loop.restart() == Restart.ALWAYS) {
                throw problem;
            }
            if (caller.isCalledBySpring(from)) {
                String doubt = isCertain ? "" : " Ignore this warning if the call reaches another implementation.";
                LOG.log(Level.WARNING, problem.getMessage() + doubt);
            }
        }
    }
}
