package dev.highlander.spring.internal.scheduled;

import dev.highlander.Term;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/**
 * Runs the schedules of a singleton for one term, on the application's scheduler. After a stop, no run begins, and this child
 * ends with its last run. An orderly stop lets runs finish within the grace. A lost key interrupts them at once.
 */
final class ScheduledTerm extends ScheduledAnnotationBeanPostProcessor implements Child {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private final Schedule schedule;
    private final Term term;
    private final Registrar registrar;
    private final CompletableFuture<Exit> ended = new CompletableFuture<>();

    // Guarded by running.
    private final Map<Thread, Method> running = new HashMap<>();
    private final Set<Thread> interrupted = new HashSet<>();
    private @Nullable Exit exit;

    ScheduledTerm(Schedule schedule, Term term) {
        this(schedule, term, new Registrar());
    }

    private ScheduledTerm(Schedule schedule, Term term, Registrar registrar) {
        super(registrar);
        this.schedule = schedule;
        this.term = term;
        this.registrar = registrar;
        setEmbeddedValueResolver(schedule.placeholders());
        schedule.methods().forEach((annotated, method) -> {
            for (Scheduled each : Schedule.annotations(annotated)) {
                registrar.zone = each.zone();
                processScheduled(each, method, schedule.bean());
            }
        });
    }

    /** Gives each cron schedule a trigger that tells its runs which tick they are for. */
    private static final class Registrar extends ScheduledTaskRegistrar {
        private String zone = "";
        private @Nullable ScheduledRun latest; // Spring makes a run right before it registers it

        @Override
        public @Nullable ScheduledTask scheduleCronTask(CronTask task) {
            ScheduledRun run = latest;
            return super.scheduleCronTask(
                    run == null || task.getTrigger() instanceof CronTicks
                            ? task
                            : new CronTask(task.getRunnable(), run.on(task, zone)));
        }
    }

    @Override
    protected Runnable createRunnable(Object bean, Method method, @Nullable String scheduler) {
        ScheduledRun run = new ScheduledRun(this, schedule, term, method, scheduler, registrar::getObservationRegistry);
        registrar.latest = run;
        return run;
    }

    /** Starts all schedules on the application's scheduler. */
    void begin(ScheduledTaskRegistrar application) {
        registrar.setScheduler(application.getScheduler());
        registrar.setObservationRegistry(application.getObservationRegistry());
        schedule.processor().began(this);
        try {
            registrar.afterPropertiesSet();
        } catch (RuntimeException e) { // some schedules may have started
            end(Exit.failed(e));
        }
    }

    /** Whether {@code method} may run now on this thread. A method never runs twice at once, on any scheduler. */
    boolean enter(Method method) {
        synchronized (running) {
            if (exit != null || running.containsValue(method)) {
                return false;
            }
            running.put(Thread.currentThread(), method);
            return true;
        }
    }

    void leave() {
        synchronized (running) {
            running.remove(Thread.currentThread());
            if (interrupted.remove(Thread.currentThread())) {
                Thread.interrupted(); // clears the interrupt, because the scheduler reuses the thread
            }
        }
        endIfIdle();
    }

    boolean isEnding() {
        synchronized (running) {
            return exit != null;
        }
    }

    private void end(Exit how) {
        synchronized (running) {
            exit = exit == null ? how : exit;
        }
        destroy(); // cancels the runs that have not begun
        endIfIdle();
    }

    private void endIfIdle() {
        Exit known;
        synchronized (running) {
            known = running.isEmpty() ? exit : null;
        }
        if (known != null) {
            schedule.processor().ended(this);
            ended.complete(known);
        }
    }

    private void interruptRuns(String why) {
        synchronized (running) {
            running.forEach((thread, method) -> {
                if (interrupted.add(thread)) {
                    LOG.log(
                            Level.WARNING,
                            "{0}() of the singleton {1} is interrupted, because {2}. This run is not repeated.",
                            method.getName(),
                            term.key(),
                            why);
                }
                thread.interrupt();
            });
        }
    }

    /** A second call means that the deadline has come closer, so it interrupts the runs. */
    @Override
    public void stop(StopReason why, long killBy) {
        boolean hurry = isEnding();
        end(Exit.stopped());
        if (hurry || (why != StopReason.SHUTDOWN && why != StopReason.YIELDED)) {
            interruptRuns("its key is lost");
        }
    }

    @Override
    public void kill(StopReason why) {
        end(Exit.stopped());
        interruptRuns("it did not end within its grace");
    }

    @Override
    public CompletionStage<Exit> ended() {
        return ended.minimalCompletionStage();
    }

    @Override
    public boolean owns(Thread thread) {
        synchronized (running) {
            return running.containsKey(thread);
        }
    }

    @Override
    public boolean isPrompt() {
        return true;
    }
}
