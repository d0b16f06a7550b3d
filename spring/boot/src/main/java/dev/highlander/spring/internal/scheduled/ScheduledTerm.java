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
 * The schedules of a singleton for one term, on the application's scheduler. Once it is asked to end, no run begins, and it has
 * ended when the last one has. An orderly stop lets runs finish for as long as its grace lasts; a loss interrupts them at once.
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

    /** Has cron schedules tell their runs which tick they are for. */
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

    /** Begins all schedules where those of the application run. */
    void begin(ScheduledTaskRegistrar application) {
        registrar.setScheduler(application.getScheduler());
        registrar.setObservationRegistry(application.getObservationRegistry());
        schedule.processor().began(this);
        try {
            registrar.afterPropertiesSet();
        } catch (RuntimeException e) { // some may have begun
            end(Exit.failed(e));
        }
    }

    /** Whether {@code method} may run now, on this thread. It never runs twice at once, on whatever scheduler. */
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
                boolean unused = Thread.interrupted(); // the thread is the scheduler's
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
        destroy(); // cancels what has not begun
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

    /** The second time there is less time than there was. */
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
