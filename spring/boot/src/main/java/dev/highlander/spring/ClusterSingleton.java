package dev.highlander.spring;

import dev.highlander.supervisor.Restart;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a bean, or a method of it, on one instance of the application at a time, and on another when that one ends.
 *
 * <pre>{@code
 * @Component
 * @ClusterSingleton("jobs")
 * class Jobs {
 *     @Scheduled(cron = "0 0 3 * * *")
 *     void cleanUp() { ... }
 *
 *     @Scheduled(fixedDelay = 1000)
 *     void sendMails(Term term) { ... }
 * }
 * }</pre>
 *
 * <p>The bean itself exists on every instance. What runs on one of them depends on where the annotation is:
 *
 * <ul>
 *   <li>On a {@link org.springframework.scheduling.annotation.Scheduled} method: that method, on its schedule. On the class of a
 *       bean with such methods, or on the {@code @Bean} method that makes one: all of them, with one key. Those with an
 *       annotation of their own have a key of their own.
 *   <li>On another method: a loop, which runs until it is interrupted and is started again if it returns.
 *   <li>On another bean: a {@link Runnable}, a {@link dev.highlander.supervisor.Task} or a {@link dev.highlander.TermTask} is
 *       such a loop. A {@link org.springframework.context.Lifecycle} is started and stopped; it must not start by itself. A
 *       {@link dev.highlander.supervisor.ChildSpec} runs under this key instead of its id, and as it says itself.
 * </ul>
 *
 * <p>Only Spring's scheduler and Highlander run a method on one instance. A direct call of the method, such as one of a test or a
 * controller, is not guarded: it runs at once, on the instance that calls.
 *
 * <p>A method has no parameters, or a {@link dev.highlander.Term}. When the key is lost, it is interrupted and has to end: see
 * {@code highlander.when-stuck}.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective // so that a native image has the methods
public @interface ClusterSingleton {
    /**
     * The key: what must be unique among all instances, in all versions of the application that run side by side. As {@link
     * dev.highlander.lock.Key#parse} reads it; may have {@code ${placeholders}}.
     */
    String value();

    /** When to start it again after it has ended by itself; not for {@code @Scheduled} methods. */
    Restart restart() default Restart.ALWAYS;

    /**
     * How long it may take to stop in an orderly way before it is interrupted again, and called stuck: such as {@code 30s},
     * {@code 0s} for no time, and five seconds unless given. A run of a {@code @Scheduled} method may finish within that time
     * before it is interrupted; it has {@code spring.lifecycle.timeout-per-shutdown-phase} unless given. May have {@code
     * ${placeholders}}.
     */
    String grace() default "";

    /**
     * For a method with a {@link dev.highlander.Term}: how long it may be silent, such as {@code 1m}, before it is stopped as
     * failed; it reports by {@link dev.highlander.Term#progress}. Not watched unless given. May have {@code ${placeholders}}.
     */
    String expectProgress() default "";

    /**
     * For {@code @Scheduled} methods with a cron expression: whether a run is made up for that was due while no instance held the
     * key. When a term begins, the latest tick that never began is run once. Needs {@code highlander.postgres.ledger=true}.
     */
    boolean catchUp() default false;

    /**
     * The instances that should run it: see {@link dev.highlander.Highlander#preferredNodes}. Each may have {@code ${placeholders}}, and
     * several names with commas between.
     */
    String[] preferredNodes() default {};

    /** The instances that should run it only if no other can, written in the same way. */
    String[] avoidedNodes() default {};
}
