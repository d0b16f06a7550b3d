package dev.highlander.spring;

import dev.highlander.supervisor.Restart;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a bean, or a method of it, on one instance of the application at a time, and on another instance if that one fails. <b>To keep two
 * copies from running, Highlander halts your JVM if the work ignores its interrupt while another instance is about to take over.</b>
 *
 * <pre>{@code
 * @Component
 * class Jobs {
 *     @Scheduled(cron = "0 0 3 * * *")
 *     @ClusterSingleton("clean-up")
 *     void cleanUp() { ... }
 *
 *     @Scheduled(fixedDelay = 1000)
 *     @ClusterSingleton("mails")
 *     void sendMails(Term term) { ... }
 * }
 * }</pre>
 *
 * <p>The annotation's value is a <em>key</em>, which one instance holds at a time. The instances agree on that through a <em>lock
 * service</em>, by default the application's database. The times below are for the default {@code highlander.lease} of 10 s.
 *
 * <h2>Where to put it</h2>
 *
 * <p>The bean itself exists on every instance. The place of the annotation decides which code runs on only one instance:
 *
 * <ul>
 *   <li>On a {@link org.springframework.scheduling.annotation.Scheduled} method: that method, on its schedule. Each time at which it is due
 *       is a <em>tick</em>. On the class of a bean with such methods, or on its {@code @Bean} method: all of them, with one key. With
 *       Boot's single scheduler thread, one long run then holds up all these jobs, on all instances. A method with its own annotation has
 *       its own key. Methods of one bean that name the same key take turns.
 *   <li>On a method with {@code @KafkaListener}, {@code @JmsListener} or {@code @RabbitListener}, on an {@code IntegrationFlow} or on an
 *       inbound adapter: that listener or flow. Its key leaves when its handlers have returned. A stop does not interrupt a listener's
 *       handler, but it interrupts a poll whose source does not return, or whose time to stop after a lost key is over. Both have a
 *       {@link #grace} of 25 s and an {@link #outageGrace} of 40 s, so <b>a takeover after a crash takes about a minute.</b>
 *   <li>On any other method: a loop, which Highlander calls by itself, and <b>calls again whenever it returns</b>. So annotate the
 *       {@code @Scheduled} method itself, and not a method that it calls.
 *   <li>On any other bean: a {@link Runnable}, a {@link dev.highlander.supervisor.Task} or a {@link dev.highlander.TermTask} is such a
 *       loop. A {@link org.springframework.context.Lifecycle} is started and stopped; it must not start by itself. A
 *       {@link dev.highlander.supervisor.ChildSpec} runs under this key instead of its id, with its own settings.
 * </ul>
 *
 * <p><b>A direct call of the method is not guarded.</b> A call from a test runs at once, on the calling instance. The application does
 * not start if another bean calls a job, or if other code calls a loop. Trigger a job with {@link dev.highlander.Request#runNow(String)}.
 *
 * <p>A job or loop has no parameters, or a {@link dev.highlander.Term}, which stands for this instance's time as the holder of the key. A
 * {@code @Scheduled} method may take a {@link dev.highlander.job.Run} instead, or a {@link dev.highlander.job.JobList} to list further
 * jobs.
 *
 * <h2>What a job or loop must do</h2>
 *
 * <ul>
 *   <li><b>End within 3 s of an interrupt.</b> An instance that loses its key interrupts the method, and halts the JVM if the method still
 *       runs 3 s later. A job's run normally loses its key only if the lock service is away for 3 minutes. An outage of 3 s is enough for
 *       a loop, and for a run during a shutdown or without stored records. A read from a socket ignores interrupts: see
 *       {@link dev.highlander.Term#onStop}. After a freeze that outlasts the lease, the method has only 50 ms. With
 *       {@code highlander.when-stuck=report}, the JVM lives on, but two copies may run.
 *   <li><b>Call {@link dev.highlander.Term#ensureHeld()} right before each step that two instances must not both take.</b> A frozen process
 *       can wake up after another instance has taken over, and that call then throws.
 *   <li><b>Know the limits of the fence.</b> It ends an old copy's transactions on Postgres, MySQL and MariaDB. Elsewhere, a commit can
 *       arrive after the next copy has started, even if {@code ensureHeld()} has passed. See {@code docs/data.md}.
 * </ul>
 *
 * <h2>How long a takeover takes</h2>
 *
 * <p>The next instance starts within about a second of an orderly stop, and within 14 s after a process is killed. If the holder's machine
 * is powered off, frozen or cut off, that takes about 15 s, and on Postgres up to 27 s.
 *
 * <p><b>After a crash during the run of a {@code @Scheduled} method, the key waits about four minutes:</b> see {@link #outlast}. On Linux,
 * restarting the crashed instance on the same machine or in the same pod ends that wait.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective // so that a native image has the methods
public @interface ClusterSingleton {
    /**
     * The key. It must be the same on all instances, and in all versions of the application that run side by side. {@link
     * dev.highlander.lock.Key#parse} reads it. May have {@code ${placeholders}}. It may have {@code #{expressions}} only if it begins with
     * an expression.
     */
    String value();

    /** Whether the singleton is restarted after it has ended by itself. Not for {@code @Scheduled} methods. */
    Restart restart() default Restart.ALWAYS;

    /**
     * How long an orderly stop may take, such as {@code 30s} or {@code 0s}. May have {@code ${placeholders}} and
     * {@code #{expressions}}. A slow stop halts no JVM while the key is held.
     *
     * <p>A loop is interrupted at once, and again after this time, which is five seconds by default. A run of a {@code @Scheduled} method
     * is first interrupted after this time. Its default is the time for which the scheduler awaits termination, or else
     * {@code spring.lifecycle.timeout-per-shutdown-phase}. The stop of a {@code Lifecycle} bean is interrupted after this time, by default
     * five seconds at a shutdown and 25 s otherwise. Unless this attribute is set, a drain, a move or a step-down lets a run finish.
     *
     * <p>The grace does not apply if the key is lost. The singleton then has 3 s, or its {@link #outageGrace}.
     */
    String grace() default "";

    /**
     * How long the singleton may take to stop after its key is lost, such as {@code 40s}, before Highlander halts the JVM. <b>After a crash,
     * the takeover takes 1.25 times this time longer:</b> see {@link dev.highlander.supervisor.ChildSpec#outageGrace(java.time.Duration)}.
     * The default is 40 s for listener methods and flows. For all others it is zero.
     * With {@code 0}, it has 3 s. Not for {@code @Scheduled} methods, which have {@link #outlast}. May have {@code ${placeholders}} and
     * {@code #{expressions}}.
     */
    String outageGrace() default "";

    /**
     * How long a method may go without calling {@link dev.highlander.Term#progress}, such as {@code 1m}. After that, it is
     * stopped as failed. The method needs a {@link dev.highlander.Term} parameter. By default, progress is not watched. May
     * have {@code ${placeholders}} and {@code #{expressions}}.
     */
    String expectProgress() default "";

    /**
     * Whether the latest missed tick runs however late it is, for example after all instances were down. Without this, a cron tick may
     * be ten minutes late. Only for {@code @Scheduled} methods, like the next six attributes.
     */
    boolean catchUp() default false;

    /**
     * How long a run may take, such as {@code 2h}. After that, it is stopped and recorded as timed out. There is no limit by
     * default. May have {@code ${placeholders}} and {@code #{expressions}}, like the next five attributes.
     */
    String timeLimit() default "";

    /**
     * How often a tick is tried again if its run fails, times out or is lost with its instance: {@code 0} to {@code 100}. There are
     * no retries by default.
     */
    String retries() default "";

    /** The wait before each retry, such as {@code 1m}. The default is ten seconds. */
    String retryPause() default "";

    /**
     * How long a run goes on in an outage of the lock service, such as {@code 5m} or {@code 0}. Other instances can't tell a crash
     * from an outage, so a takeover after a crash during a run takes 1.25 times this time longer, unless a restart ends the wait. The
     * default is {@code highlander.outlast}, or else three minutes: see {@link dev.highlander.Highlander#outlast}.
     */
    String outlast() default "";

    /**
     * With {@code true}, fixed rates and delays begin anew whenever an instance gets the key. With {@code false}, they go on from the
     * last run on any instance. The default is {@code highlander.jobs.anew-each-term}, or else {@code false}.
     */
    String anewEachTerm() default "";

    /**
     * With {@code true}, every program that may connect to the lock service can run these methods by hand: see {@link
     * dev.highlander.job.JobSpec#startedByAnybody}.
     */
    String startedByAnybody() default "";

    /**
     * The instances that should run the singleton: see {@link dev.highlander.Highlander#preferredNodes}. Each entry may have
     * {@code ${placeholders}}, {@code #{expressions}}, and several names separated by commas.
     */
    String[] preferredNodes() default {};

    /** The instances that should run the singleton only if no other can. Written like {@link #preferredNodes}. */
    String[] avoidedNodes() default {};

    /**
     * A label that this Kubernetes pod has while the singleton runs here, such as {@code runs-the-relay=yes}: see {@link
     * dev.highlander.Highlander#podLabel(String)}. May have {@code ${placeholders}} and {@code #{expressions}}. An empty text sets
     * no label, so {@code ${relay.pod-label:}} also works outside Kubernetes.
     */
    String podLabel() default "";
}
