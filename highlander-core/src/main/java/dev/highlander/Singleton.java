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
 * This node's handle on work that runs on one node at a time. {@link Highlander#run}, {@link Highlander#schedule(JobSpec) schedule} and
 * {@link Highlander#start(dev.highlander.supervisor.ChildSpec) start} return it on every node. The work, called the <em>child</em>, runs on
 * the node that holds the key. Each other node is a <em>standby</em>, and waits to take over.
 *
 * <p>Use the handle to watch, await or close the singleton. Do not use it to guard other work, because Highlander can stop only its child.
 * <b>If the child does not stop within 3 s after this node has lost the key, Highlander
 * {@linkplain Highlander#whenStuck halts the JVM}.</b>
 *
 * <p>Methods may be called from any thread.
 */
public interface Singleton extends AutoCloseable {
    /** The key that a node must hold to run the child. */
    Key key();

    /** The present state of this singleton on this node, such as standing by or running. */
    State state();

    /**
     * Whether the child runs here. <b>Never use this to decide whether to do work,</b> because the node may lose the key right after the
     * check. Put the work into the child, and call {@link Term#ensureHeld()} there.
     */
    default boolean isRunning() {
        return state() == State.RUNNING;
    }

    /**
     * Whether the child is running here although the lock service is not confirming its key, as in an outage. The child is stopped unless
     * the key is confirmed again in time.
     */
    default boolean isHoldInterrupted() {
        return false;
    }

    /** The current term, which is this node's time as the holder of the key. Empty unless a child exists here. */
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

    /**
     * The status of each job of this singleton, also on a standby. Empty unless its child
     * {@linkplain Highlander#jobs(String, JobSpec, JobSpec...) runs jobs}.
     */
    default List<JobStatus> jobs() {
        return List.of();
    }

    /** The status of the job called {@code name}, if this singleton has it. */
    default Optional<JobStatus> job(String name) {
        return Optional.empty();
    }

    /** Describes the one child, as a supervisor lists its children. On a standby, the child is listed as not alive. */
    List<ChildInfo> whichChildren();

    /** Counts {@link #whichChildren()}: one child, which is active if it is alive here. */
    ChildCounts countChildren();

    /**
     * How much longer this node expects to wait before it starts the child, because an earlier copy might still be running on another node.
     * Empty unless the state is {@link State#SETTLING}.
     */
    Optional<Duration> settling();

    /**
     * The time until this node claims the key again after a {@linkplain #stepDown step-down}, a
     * {@linkplain Highlander#standAside crash loop} or a {@linkplain Highlander#backoff backoff}. Empty if this node claims or holds the
     * key. Also empty during a {@linkplain #standstill() pause or drain}, whose end is unknown.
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
     * @throws dev.highlander.lock.StuckChildException if the singleton was closed and its child does not end
     */
    default Exit await() throws InterruptedException {
        try {
            return closed().toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("It is unknown how the singleton " + key() + " has ended.", e.getCause());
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

    /** Calls {@code listener} at each change of {@link #state()} from now on, until the subscription is closed. */
    Subscription listen(SingletonListener listener);

    /**
     * Stops the child if it runs here, and releases the key, so that a standby can take over at once. This node does not claim the key
     * again. Idempotent.
     *
     * <p>The child has its <em>grace</em> to end, by default 5 s for a task and 30 s for jobs. After that it is killed, which for a task
     * means another interrupt. This method waits for at most the grace plus a second, and for less than half a lease more to remove a pod's
     * label and a run's reservation. It leaves the thread's interrupt flag as it was. If the child itself or a listener calls this, it
     * begins the stop and does not wait.
     *
     * @throws dev.highlander.lock.StuckChildException if the child still runs after it was killed. Its key is not released
     */
    @Override
    void close();
}
