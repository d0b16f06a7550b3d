package dev.highlander.spring.internal.singleton;

import dev.highlander.spring.internal.SetupException;
import dev.highlander.supervisor.Restart;
import java.util.List;

/** Mistakes in the definition of a singleton, each with its remedy. */
final class SingletonProblems {
    private SingletonProblems() {}

    static SetupException duplicateKey(String key, String first, String second) {
        return new SetupException(
                "Two singletons have the key \"" + key + "\": " + first + " and " + second
                        + ". They would exclude each other, so one of them would never run.",
                "Give each a key of its own. For two beans of one class, remove @ClusterSingleton from that class and its methods, and put"
                        + " one with its own key on each @Bean method. If they are @Scheduled methods that must take turns, move them"
                        + " into one bean, and put @ClusterSingleton with this key on each method.");
    }

    static SetupException disagreeAboutKey(String origin, String attribute, List<String> values) {
        return new SetupException(
                origin + " has one key, but different values of " + attribute + ": \""
                        + String.join("\" and \"", values) + "\".",
                "Write the same " + attribute + " on each of these methods, because it applies to the whole key.");
    }

    static SetupException refreshedKey(String origin, String before, String after) {
        return new SetupException(
                origin + " would change its key from \"" + before + "\" to \"" + after
                        + "\", and run beside an instance that still has the old key.",
                "Restore the key, or stop all instances before you change it.");
    }

    static SetupException expressionInKey(String origin, String key) {
        return new SetupException(
                origin + " has the key \"" + key
                        + "\", with an expression that is not at the start of the key. Other instances may take that"
                        + " expression as text, so evaluating it would give another key, and a rolling deployment would run two copies.",
                "Use a ${placeholder}, or begin the key with the expression, as in #{'report-' + @settings.region}. Stop all"
                        + " instances with the old key before you start one with the new key. To keep the old key, which is the"
                        + " same text everywhere, write \\#{ instead of #{.");
    }

    static SetupException placeholderInKey(String origin, String key) {
        return new SetupException(
                origin + " has the key \"" + key + "\", which has a placeholder without a value.",
                "Set that property, or give it a default, as in ${region:eu}. If instances already run with this key, stop them"
                        + " first, or keep their key by writing \\${ instead of ${.");
    }

    static SetupException nothingToRun(String origin, String type) {
        return new SetupException(
                origin + " is a @ClusterSingleton, and its type, " + type + ", has nothing to run.",
                "Put @ClusterSingleton on the method to run, or implement Runnable, Task, TermTask or Lifecycle, or give a"
                        + " ChildSpec. For a schedule that is known only at run time, call highlander.schedule(name, schedule, task).");
    }

    static SetupException isScheduler(String origin) {
        return new SetupException(
                origin
                        + " is a @ClusterSingleton and a TaskScheduler, which runs its tasks on every instance, even without a start.",
                "Remove the annotation from the scheduler. Put it on each @Scheduled method instead, or call"
                        + " highlander.schedule(name, schedule, task) for a schedule that is known only at run time.");
    }

    static SetupException hiddenByFactory(String origin, Class<?> type) {
        return new SetupException(
                origin
                        + " has a @ClusterSingleton that does not run, because its FactoryBean does not declare the class "
                        + type.getName() + ".",
                "Return that class from getObjectType().");
    }

    static SetupException builtSwitchedOff(String origin) {
        return new SetupException(
                origin
                        + " has a @ClusterSingleton that can't run, because highlander.enabled was false when Spring chose the beans,"
                        + " and is true now.",
                "If the application is built ahead of time (AOT), build it with highlander.enabled=true. To run no singletons on this"
                        + " instance, start it with highlander.enabled=false.");
    }

    static SetupException startsByItself(String origin) {
        return new SetupException(
                origin
                        + " is a @ClusterSingleton and a SmartLifecycle that starts by itself, so Spring would start it on"
                        + " every instance.",
                "Return false from its isAutoStartup(), or set its autoStartup to false. Highlander then starts it on one instance.");
    }

    static SetupException startedWithItsUser(String origin, String user) {
        return new SetupException(
                origin + " is a @ClusterSingleton, but Spring also starts it on every instance, because the bean \""
                        + user + "\" starts by itself and depends on it.",
                "Let it implement SmartLifecycle and return false from isAutoStartup(). Highlander then starts it on one instance.");
    }

    static SetupException sharesListener(String origin) {
        return new SetupException(
                origin + " is a @ClusterSingleton, but it shares the listener of its class with other handlers.",
                "Move the listener annotation from the class to one method, and put @ClusterSingleton on that.");
    }

    static SetupException termInListener(String origin) {
        return new SetupException(
                origin + " is a listener, so its library supplies the parameters, and it can't take a Term.",
                "Remove that parameter, and call Highlander.find(key).flatMap(Singleton::term).");
    }

    static SetupException runsOnlyOnce(String origin) {
        return new SetupException(
                origin
                        + " is a @ClusterSingleton, but a Debezium engine goes on after an interrupt, and can't be started again.",
                "Build an engine for each term in a ChildSpec.component, as \"Debezium\" in docs/reference/listeners.md shows.");
    }

    static SetupException badParameters(String origin) {
        return new SetupException(
                origin + " is a @ClusterSingleton with parameters that Highlander can't supply.",
                "Give it no parameters, or a single dev.highlander.Term."
                        + " A @Scheduled method may take a dev.highlander.job.Run or JobList instead.");
    }

    static SetupException notLockedByShedLock(String origin) {
        return new SetupException(
                origin
                        + " has @SchedulerLock, but ShedLock's mode PROXY_SCHEDULER can't lock a @ClusterSingleton. Instances that use only ShedLock would run it at the same time.",
                "Set interceptMode = PROXY_METHOD in @EnableSchedulerLock, or remove @SchedulerLock if all instances run"
                        + " Highlander.");
    }

    static SetupException returnsAtOnce(String origin, String why) {
        return new SetupException(
                origin + " is a @ClusterSingleton, but it " + why
                        + ", so it returns while its work still runs. Highlander"
                        + " could not stop that work when the key is lost, and would start a second copy while the first still runs.",
                "Make the method return only when its work is done. Highlander calls it on a thread of its own.");
    }

    static SetupException suspends(String origin) {
        return new SetupException(
                origin
                        + " is a @ClusterSingleton, but it is a suspend function, so it returns while its work still runs."
                        + " Highlander could not stop that work when the key is lost.",
                "Remove suspend. With kotlinx-coroutines 1.10.2 or newer, put the body into runBlocking { }. Otherwise "
                        + Coroutines.SAFE_FORM);
    }

    static SetupException lostSchedule(String origin, String method) {
        return new SetupException(
                origin + " is a @ClusterSingleton without a schedule: " + method
                        + "() overrides a @Scheduled method, and Spring does not pass that annotation on to an override.",
                "Repeat @Scheduled on the override. For a loop, use a method of another name.");
    }

    static SetupException calledBySpring(String origin, String method, String why, String remedy) {
        return new SetupException(
                origin + " is a @ClusterSingleton, but Spring also calls " + method + "() on every instance, because "
                        + why + ".",
                remedy);
    }

    static SetupException calledLoop(String origin, String caller, Restart restart) {
        return new SetupException(
                origin + " is a @ClusterSingleton without @Scheduled, so Highlander runs it by itself"
                        + (restart == Restart.ALWAYS ? ", again and again" : "") + ". It is also called by " + caller
                        + ", and the key does not guard that call.",
                "For a job, put @ClusterSingleton only on the method that has @Scheduled. For work at the start, remove the call and add"
                        + " @Scheduled(initialDelay = 0), which runs it once in each term. If the loop is intended, move its body into a"
                        + " method without the annotation, and call that from both places. To lock each call, keep a lock such as"
                        + " ShedLock's, as \"Locks outside of schedules\" in docs/coming-from.md shows.");
    }

    static SetupException calledJob(String origin, String caller, String key, String job) {
        return new SetupException(
                origin + " is a @ClusterSingleton job, and it is also called by " + caller
                        + ". Unlike @SchedulerLock, the key does not guard that call, so it would run on any instance, beside the"
                        + " scheduled run.",
                "Replace the call with highlander.request(Request.runNow(\"" + key + "\", \"" + job
                        + "\")), on the bean Highlander. If the work may run twice at the same time, move the job's body into a method"
                        + " without the annotation, and call that from both places.");
    }

    static SetupException endlessTransaction(String origin) {
        return new SetupException(
                origin
                        + " is an endless loop and @Transactional, so it would run in one transaction that never commits. Nobody would"
                        + " see what it writes, and a crash would roll all of that back.",
                "Put @Transactional(propagation = Propagation.NOT_SUPPORTED) on this method, and open a transaction for each step with"
                        + " a TransactionTemplate. If the method returns after its work, add @Scheduled to repeat it, or"
                        + " restart = Restart.ON_FAILURE to run it once.");
    }

    static SetupException notOneBean(String origin) {
        return new SetupException(
                origin + " is a @ClusterSingleton, but its scope creates a new bean for each use.",
                "Make the bean a singleton of its application context, which is the default scope.");
    }

    static SetupException inOtherContext(String origin) {
        return new SetupException(
                origin
                        + " uses @ClusterSingleton in a parent or child context without Highlander. There, Spring runs"
                        + " its @Scheduled methods on every instance, and nothing starts its other singletons.",
                "Add @EnableAutoConfiguration to that context, or move the bean to a context that has it.");
    }

    static SetupException notThroughProxy(String origin, IllegalStateException why) {
        return new SetupException(
                origin + " can't be called through the proxy of its bean: " + why.getMessage(),
                "Don't make it private or final, and use a class-based proxy (proxyTargetClass) instead of an interface proxy.",
                why);
    }

    static SetupException overruled(String origin) {
        return new SetupException(
                origin
                        + " is a ChildSpec, and its @ClusterSingleton has a restart, a grace, an outageGrace or an expectProgress, which must be set on the ChildSpec instead.",
                "Use the ChildSpec's restart(…), shutdown(…), outageGrace(…) and expectProgress(…), and leave the key in the"
                        + " annotation.");
    }

    static SetupException runsBesides(String origin, String scheduled) {
        return new SetupException(
                origin + " is a @ClusterSingleton that is itself runnable, and also has @Scheduled methods, such as "
                        + scheduled + "(). One key can't cover both.",
                "Move the @Scheduled methods to a bean of their own. There, @ClusterSingleton on the class runs them on one"
                        + " instance, and without it they run on every instance.");
    }

    static SetupException otherProcessor(String origin, String type) {
        return new SetupException(
                origin + " has @Scheduled, and the application has its own processor for @Scheduled, " + type
                        + ", which would run it on every instance.",
                "Remove that bean and use @EnableScheduling.");
    }

    static SetupException unknownScheduler(String origin, RuntimeException why) {
        return new SetupException(
                origin + " has @Scheduled with a scheduler that Spring can't provide: " + why.getMessage(),
                "Correct the attribute scheduler, or define a TaskScheduler bean of that name.",
                why);
    }

    static SetupException notABean(Class<?> type) {
        return new SetupException(
                "An object of " + type.getName()
                        + " is a @ClusterSingleton, or has one, but it is not a bean of the context."
                        + " Highlander never runs it, and if Quartz or other code calls it, that call runs unguarded on every instance.",
                "Define it as a bean with a name, instead of using createBean, initializeBean or an inner bean. For a job, give"
                        + " that bean a @Scheduled method, or call highlander.schedule(name, schedule, task). To keep Quartz, remove"
                        + " the annotation, and follow \"Quartz in Spring Boot\" in docs/recipes.md.");
    }

    static SetupException badSingleton(String origin, RuntimeException why) {
        String reason = String.valueOf(why.getMessage());
        return new SetupException(
                origin + " can't be run: " + reason + (reason.matches("(?s).*[.?]") ? "" : "."),
                "Correct the attributes of @ClusterSingleton, or the ChildSpec.",
                why);
    }
}
