package dev.highlander;

import dev.highlander.job.JobSpec;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.ChildCounts;
import dev.highlander.supervisor.ChildInfo;
import dev.highlander.supervisor.Exit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * A child that runs on one node at a time, as this node sees it: running here, or standing by. Methods may be called
 * from any thread.
 */
public interface Singleton extends AutoCloseable {
    Key key();

    State state();

    /**
     * Whether the child runs here. Inside the child, ask its {@link Term} instead, which also knows when the key is
     * lost.
     */
    default boolean isRunning() {
        return state() == State.RUNNING;
    }

    /**
     * Whether the child goes on here during an outage of the lock service. It is stopped unless its key is confirmed again in time.
     */
    default boolean isHoldInterrupted() {
        return false;
    }

    /** The present term, while a child exists here. */
    Optional<Term> term();

    /**
     * The service itself, if it runs here and has that type. Empty on a standby: {@link Highlander#locate} tells which node to call.
     *
     * <pre>{@code
     * Highlander.find("prices").flatMap(prices -> prices.service(PriceCache.class))
     * }</pre>
     *
     * <p>Ask again for each call. The service may be stopped, and started on another node, at any time.
     */
    default <T> Optional<T> service(Class<T> type) {
        return Optional.empty();
    }

    /** The status of each job of this singleton, also on a standby. Empty unless its child {@linkplain Highlander#jobs(String, JobSpec, JobSpec...) runs jobs}. */
    default List<JobStatus> jobs() {
        return List.of();
    }

    /** The status of the job called {@code name}, if this singleton has it. */
    default Optional<JobStatus> job(String name) {
        return Optional.empty();
    }

    /** Lists the child, whether it runs here or not. On a standby it is not alive. */
    List<ChildInfo> whichChildren();

    /** Counts {@link #whichChildren()}: one child, which is active if it is alive here. */
    ChildCounts countChildren();

    /** The expected remaining time of the settle; empty unless the state is SETTLING. */
    Optional<Duration> settling();

    /**
     * The time until this node claims the key again after a step-down, a crash loop or a backoff. Empty if this node
     * claims or holds the key. Also empty during a {@linkplain #standstill() standstill}, whose end is unknown.
     */
    Optional<Duration> standingAside();

    /** The pause of this key, or else the drain of this node, that currently keeps the child from running here. */
    default Optional<Standstill> standstill() {
        return Optional.empty();
    }

    /** Why the {@linkplain Highlander#podLabel(String) pod's label} can't be set or removed at present. Empty if all is well. */
    default Optional<Problem> labelProblem() {
        return Optional.empty();
    }

    /** Whether the child may run on this node at all; see {@link Highlander#candidate}. */
    default boolean isCandidate() {
        return true;
    }

    /** Waits until the child runs here. Returns false if {@code max} passes first, or if the singleton is closed. */
    boolean awaitRunning(Duration max) throws InterruptedException;

    /**
     * Waits until this singleton has ended on this node: it was closed, or its child ended and is not restarted. A lost key, a
     * restart or a step-down does not end the wait.
     *
     * <pre>{@code
     * try (Highlander highlander = Highlander.connect(url)) {
     *     highlander.run("mail-relay", MailRelay::relay).await();
     * }
     * }</pre>
     *
     * <p>At SIGTERM, the shutdown hook closes the singleton, and this method returns normally. The JVM ends when its hooks have ended,
     * so put cleanup that must run into the child or into a hook of your own.
     *
     * @return how the child ended. A final failure is logged and returned, not thrown: check {@link Exit#isFailure()} if the child is
     *     not always restarted. The log and the listeners have seen the end by then
     * @throws InterruptedException if this thread is interrupted; the singleton goes on
     * @throws IllegalStateException if the child itself or a listener calls this before the end, because it would wait for itself
     * @throws dev.highlander.lock.StuckChildException if the singleton was closed and its child ignores its kill
     */
    default Exit await() throws InterruptedException {
        try {
            return closed().toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("The end of the singleton " + key() + " is unknown.", e.getCause());
        }
    }

    /**
     * Completes when this singleton has ended on this node: it was closed, or its child ended and is not restarted.
     * Dependent actions run on the listener thread, or at once if the singleton has already ended.
     */
    CompletionStage<Exit> closed();

    /**
     * Stops the child if it runs here, and does not claim the key again for {@code standAside}, so that another node
     * can take over. Returns at once.
     *
     * @throws IllegalArgumentException if {@code standAside} is negative or longer than a day
     */
    void stepDown(Duration standAside);

    /** Calls {@code listener} for every transition from now on. */
    Subscription listen(SingletonListener listener);

    /**
     * Stops the child if it runs here, and releases the key. Idempotent.
     *
     * <p>Waits for at most the child's grace plus a second for its kill, and for less than half a lease more to remove
     * a pod's label and a reservation. Leaves the thread's interrupt flag as it was. If the child itself or a listener calls this, it begins the stop and does
     * not wait.
     *
     * @throws dev.highlander.lock.StuckChildException if the child ignores its kill: its key is not released
     */
    @Override
    void close();
}
