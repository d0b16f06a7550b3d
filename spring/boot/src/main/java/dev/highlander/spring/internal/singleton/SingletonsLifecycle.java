package dev.highlander.spring.internal.singleton;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import dev.highlander.lock.StuckChildException;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.internal.connections.PoolWaitCheck;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Starts the application's singletons last and stops them first, so that the beans they use are available. Each start of the
 * context opens them anew. Jobs that the application has scheduled itself stop with them, but only when the context closes.
 */
public final class SingletonsLifecycle
        implements SmartLifecycle, SmartInitializingSingleton, DisposableBean, ApplicationContextAware {
    public static final String BEAN = "highlanderSingletons";

    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private final Highlander highlander;
    private final ConfigurableListableBeanFactory beans;
    private final Optional<PoolWaitCheck> waits;
    private final Optional<String> advice;
    private final int phase;
    private final Duration patienceOfSpring;
    private final boolean anewEachTerm;
    private final Duration lingering;
    private @Nullable ApplicationContext context;

    /** How long {@link #stop(Runnable)} blocks. A longer grace of a {@code @Scheduled} method extends it. */
    private volatile Duration patience;

    /**
     * The thread that was interrupted while it waited in {@link #stop}. This happens to a child that ends its own application.
     * The interrupt is restored only in {@link #destroy}, because an earlier interrupt would cut short the stop of other beans.
     */
    private volatile @Nullable Thread interrupted;

    /** The names of the beans that are singletons or have singleton methods. Null before the search. */
    private volatile @Nullable Set<String> known;

    // Guarded by this.
    private List<SingletonBean> defined = List.of();
    private final List<Singleton> open = new ArrayList<>();
    private boolean running;
    private boolean ownsJobs; // false once they are closed, or if the Highlander is that of a parent context
    private CountDownLatch stopped = new CountDownLatch(1);

    /**
     * {@code advice} is logged if there are singletons. {@code patienceOfSpring} is how long Spring waits for a phase to stop.
     * {@code lingering} is how long the JVM stays alive for a child that has ignored its stop.
     */
    public SingletonsLifecycle(
            Highlander highlander,
            ConfigurableListableBeanFactory beans,
            Optional<PoolWaitCheck> waits,
            Optional<String> advice,
            int phase,
            Duration patienceOfSpring,
            boolean anewEachTerm,
            Duration lingering) {
        this.highlander = highlander;
        this.beans = beans;
        this.waits = waits;
        this.advice = advice;
        this.phase = phase;
        this.patienceOfSpring = patienceOfSpring;
        this.patience = patienceOfSpring;
        this.anewEachTerm = anewEachTerm;
        this.ownsJobs = beans.getBeanNamesForType(Highlander.class, true, false).length > 0;
        this.lingering = lingering;
    }

    @Override
    public void setApplicationContext(ApplicationContext application) {
        context = application;
    }

    /** Finds the singletons now, while a mistake still fails the application's start. */
    @Override
    public void afterSingletonsInstantiated() {
        ShutdownLogging.carry();
        List<SingletonBean> found = SingletonBeans.find(beans, highlander, patienceOfSpring, anewEachTerm);
        for (SingletonBean singleton : found) {
            stopBefore(singleton.bean());
        }
        found.stream().filter(each -> each.scheduled() == null).forEach(this::warnOfLongStop);
        if (!found.isEmpty()) {
            waits.ifPresent(each -> each.warn(beans));
            advice.ifPresent(text -> LOG.log(Level.INFO, text));
        }
        synchronized (this) {
            defined = found;
        }
        known = found.stream().map(SingletonBean::bean).collect(Collectors.toUnmodifiableSet());
    }

    /** Called when Spring makes a bean with {@link ClusterSingleton}. */
    void warnIfUnknown(SingletonAnnotations annotations) {
        Set<String> found = known;
        String name = annotations.name();
        if (found != null
                && !found.contains(
                        ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name)) {
            LOG.log(
                    Level.WARNING,
                    "{0} is a @ClusterSingleton, or has one, and it does not run on this instance. Spring made the bean only"
                            + " after the start, and its class was not known before. Let its @Bean method return that class,"
                            + " or register the bean before the start.",
                    annotations.origin());
        }
    }

    /**
     * Makes Spring stop and destroy {@code bean} after the singletons, together with the beans of this phase that {@code bean}
     * uses.
     */
    private void stopBefore(String bean) {
        dependOn(bean);
        stopBeforeWhatItUses(bean, new HashSet<>());
    }

    /**
     * Spring orders a phase by dependencies, but follows them only through lifecycle beans. This method therefore registers the
     * indirect dependencies.
     */
    private void stopBeforeWhatItUses(String bean, Set<String> seen) {
        for (String used : beans.getDependenciesForBean(bean)) {
            if (seen.add(used)) {
                if (beans.getSingleton(used) instanceof SmartLifecycle lifecycle && lifecycle.getPhase() == phase) {
                    dependOn(used);
                }
                stopBeforeWhatItUses(used, seen);
            }
        }
    }

    /**
     * Adds no dependency that would make Spring start a lifecycle bean on every instance. Avoiding a second copy matters more
     * than the order of stops.
     */
    private void dependOn(String bean) {
        if (!new AutoStartups(beans).wouldFollowFrom(bean)) {
            beans.registerDependentBean(bean, BEAN);
        }
    }

    private void warnOfLongStop(SingletonBean singleton) {
        long grace = singleton.child().shutdown().nanos();
        if (grace != Long.MAX_VALUE && Duration.ofNanos(grace).compareTo(patience) > 0) {
            LOG.log(
                    Level.WARNING,
                    "{0} may take {1} s to stop, and Spring closes what it uses after {2} s: raise"
                            + " spring.lifecycle.timeout-per-shutdown-phase, or let it stop sooner.",
                    singleton.origin(),
                    grace / 1_000_000_000,
                    patience.toSeconds());
        }
    }

    @Override
    public synchronized void start() {
        if (!running) {
            running = true;
            if (!defined.isEmpty()) {
                keepAlive(stopped);
            }
            defined.stream().filter(each -> each.scheduled() == null).forEach(singleton -> open.add(singleton.start()));
            CountDownLatch thisStart = stopped;
            defined.stream()
                    .flatMap(each -> Stream.ofNullable(each.scheduled()))
                    .findFirst()
                    .ifPresent(any -> any.jobs().whenConfigured(() -> startScheduled(thisStart)));
        }
    }

    /** Completes all scheduled singletons before it starts one, so that no job runs in an application that fails to start. */
    private synchronized void startScheduled(CountDownLatch thisStart) {
        if (!thisStart.equals(stopped)) {
            return;
        }
        List<SingletonBean> scheduled = defined.stream()
                .filter(each -> each.scheduled() != null)
                .map(SingletonBean::configured)
                .toList();
        patience = scheduled.stream()
                .map(each -> Duration.ofNanos(each.child().shutdown().nanos()))
                .reduce(patienceOfSpring, BinaryOperator.maxBy(Duration::compareTo));
        scheduled.forEach(singleton -> open.add(singleton.start()));
    }

    /** Keeps the JVM of a standby alive. A singleton's other threads are daemons, and the application may have no web server. */
    private static void keepAlive(CountDownLatch stopped) {
        Thread waiting = new Thread(
                () -> {
                    try {
                        stopped.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt(); // the interrupter wants all threads to end
                    }
                },
                "highlander-keep-alive");
        waiting.setDaemon(false);
        waiting.start();
    }

    /**
     * Blocks until all singletons have stopped, for at most {@link #patience}. Otherwise Spring would at once stop
     * the next beans of this phase, and a lifecycle bean that is a singleton would be stopped twice.
     */
    @Override
    public void stop(Runnable callback) {
        boolean inRun =
                Term.current().map(Term::key).filter(keysOfJobs()::contains).isPresent();
        CountDownLatch closing = beginToStop(isClosing()); // on this thread, or a run could get to destroy() first
        FutureTask<?> once = new FutureTask<>(callback, null);
        Thread closer = new Thread(
                () -> {
                    try {
                        await(closing);
                    } finally {
                        once.run();
                    }
                },
                "highlander-stop");
        closer.start();
        if (inRun) {
            Thread.currentThread().interrupt(); // a run that closes its own application would wait for itself
        }
        try {
            closer.join(Math.max(1, patience.toMillis()));
        } catch (InterruptedException e) {
            interrupted = Thread.currentThread();
            once.run();
        }
    }

    /** Stops all singletons in parallel, because any of them may be slow. */
    @Override
    public void stop() {
        await(beginToStop(isClosing()));
    }

    private boolean isClosing() {
        return context instanceof ConfigurableApplicationContext application && application.isClosed();
    }

    private Set<Key> keysOfJobs() {
        return highlander.jobs().stream().map(JobStatus::key).collect(Collectors.toSet());
    }

    /**
     * Returns the latch that opens when the singletons have stopped. The application's own jobs stop only {@code forGood}, because
     * nobody would reopen them at the next start.
     */
    private CountDownLatch beginToStop(boolean forGood) {
        List<Singleton> latestFirst;
        CountDownLatch alive;
        synchronized (this) {
            latestFirst = new ArrayList<>(open);
            if (forGood && ownsJobs) {
                ownsJobs = false;
                Set<Key> own = keysOfJobs();
                defined.forEach(singleton -> own.remove(singleton.key()));
                highlander.singletons().stream()
                        .filter(each -> own.contains(each.key()))
                        .forEach(latestFirst::add);
            }
            open.clear();
            running = false;
            alive = stopped;
            stopped = new CountDownLatch(1);
        }
        Collections.reverse(latestFirst);
        CountDownLatch closing = new CountDownLatch(latestFirst.size());
        for (Singleton singleton : latestFirst) {
            Thread closer = new Thread(() -> close(singleton, closing), "highlander-stop " + singleton.key());
            closer.setDaemon(false); // otherwise inherited from a child that stops its own application
            closer.start();
        }
        alive.countDown();
        return closing;
    }

    private static void await(CountDownLatch closing) {
        try {
            closing.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the singletons go on closing on their own threads
        }
    }

    /** Stops the singletons too, because Spring 6 destroys beans without a stop when the application's start fails. */
    @Override
    public void destroy() {
        await(beginToStop(true));
        if (interrupted == Thread.currentThread()) {
            interrupted = null;
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Closes the singleton, then keeps the JVM alive for a child that is still shutting the application down. Otherwise the
     * child's exit status would be lost.
     */
    private void close(Singleton singleton, CountDownLatch closing) {
        try {
            singleton.close();
        } catch (StuckChildException e) {
            LOG.log(Level.ERROR, e.getMessage());
        } finally {
            closing.countDown();
        }
        try {
            singleton.closed().toCompletableFuture().get(lingering.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The child has had its time, so the JVM may end.
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return phase;
    }
}
