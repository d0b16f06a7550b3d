package dev.highlander;

import dev.highlander.internal.parallel.ParallelItems;
import dev.highlander.internal.singleton.CutOff;
import dev.highlander.internal.singleton.ThreadTerms;
import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.StopReason;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * One node's uninterrupted time as the holder of a key. Highlander passes it to your task, the <em>child</em>, which uses it to check that
 * it may still act, and to learn of its stop.
 *
 * <pre>{@code
 * highlander.run("feed", term -> {
 *     Feed feed = openFeed();
 *     term.onStop(reason -> feed.close()); // ends a read that ignores interrupts
 *     while (!Thread.interrupted()) {
 *         String message = feed.next();
 *         term.ensureHeld(); // throws if another node may have taken over
 *         feed.acknowledge(message);
 *     }
 * });
 * }</pre>
 *
 * <p><b>If this node loses the key, the child is interrupted and must end within 3 s, or Highlander
 * {@linkplain Highlander#whenStuck halts the JVM}.</b> That time is 30 % of the <em>lease</em>, for which a holder may go on without an
 * answer from the lock service.
 *
 * <p>All methods may be called from any thread, and only {@link #forEach} blocks. A child that is
 * {@linkplain Highlander#restartInPlace restarted in place} gets a new {@code Term} object with the same token. The earlier object counts
 * as ended, in case the earlier child has left code running.
 */
public interface Term {
    /**
     * Returns the term of the child that the current thread belongs to. A task has its own thread, a service has the
     * threads that start and stop it, and a tree has those of all its children. The items of {@link #forEach} have the
     * term too. Empty on any other thread, even one that a child has started itself.
     */
    static Optional<Term> current() {
        return ThreadTerms.current();
    }

    /** The key that this node holds during the term. */
    Key key();

    /** The name of this node. */
    String node();

    /**
     * The fencing token, which is greater than the token of every earlier term of the key. A database that remembers the greatest token,
     * and refuses writes with a smaller one, is safe even from a process that freezes right after {@link #ensureHeld()}.
     */
    long token();

    /** The token of the key's term just before this one, if the lock service is certain of it. */
    default OptionalLong previousToken() {
        return OptionalLong.empty();
    }

    /** The beginning of the term, by the wall clock. */
    Instant since();

    /**
     * Whether this node certainly holds the key; {@link #ensureHeld()} throws if it does not. In an orderly stop, this stays true until the
     * child has ended or the key is lost, so the child may finish its step. If a job's run is stopped early, as at its time limit, this
     * becomes false for that run 3 s after its interrupt.
     */
    boolean isHeld();

    /**
     * Whether the child must end now, without finishing its step. That is so once its <em>grace</em>, the time for an orderly stop, has run
     * out, or once a job's run is stopped early. This node may still hold the key.
     */
    default boolean isKilled() {
        return false;
    }

    /** How long this node certainly keeps the key, even if the lock service does not answer again. Zero if the key is lost or uncertain. */
    Duration remaining();

    /**
     * Throws unless this node certainly holds the key at this moment. <b>Call it right before each step that two nodes must not both
     * take,</b> such as sending a mail. It does no I/O, so it is cheap enough for every step of a loop.
     *
     * <p>The interrupt alone is not enough. A process can freeze, as in a long garbage collection, and wake up after another node has taken
     * over. Its task may then take another step before the interrupt arrives. This call refuses that step, unless the freeze comes just
     * after the call. Only a resource that checks the {@link #token()} closes that gap. Nor does this call prevent a late commit, which was
     * sent while the key was held but arrives after a takeover. The fence does that: see {@code docs/data.md}.
     *
     * <p>This method does not throw merely because an orderly stop has begun, so the task must still obey its interrupt.
     *
     * @throws NotHeldException if the key is lost or uncertain, or if this run of a job was stopped at least 3 s ago. Let it end your task
     */
    default void ensureHeld() {
        ensureHeld(Duration.ZERO);
    }

    /**
     * Throws unless this node certainly holds the key for {@code atLeast} from now. Use it instead of {@link #ensureHeld()} before a step
     * that takes time, such as a request with a timeout. Keep the time well below the lease: with the default of 10 s, even a healthy node
     * may be certain of only about 8 s.
     *
     * @throws NotHeldException if the key is lost, or is certain for less than {@code atLeast}, or if this run of a job was stopped at
     *     least 3 s ago
     */
    void ensureHeld(Duration atLeast);

    /**
     * Runs {@code task} for each item on {@code executor}, at most {@code maxParallel} at a time, and waits for all of them. Use it instead
     * of giving tasks to an executor yourself, because those would go on beside the next holder.
     *
     * <pre>{@code
     * term.forEach(orders, executor, 4, this::send);
     * }</pre>
     *
     * <p><b>The call returns or throws only when none of its items is running or can still begin.</b> After a failure, an interrupt or the
     * end of the term, no further item begins. Each interrupt of the calling thread is passed on to the running items, while a failure lets
     * them finish. The next holder may repeat an interrupted item, and <b>an item that ignores its interrupt after a lost key
     * {@linkplain Highlander#whenStuck halts the JVM}.</b> In an item, {@link #current()} returns this term.
     *
     * <p>Only the calling thread reads {@code items}, at most {@code maxParallel} ahead. The call occupies up to {@code maxParallel} threads
     * of the executor for as long as it has items, and makes do with fewer if the executor is full. If an item calls this method with the
     * same executor, the inner items run on its own thread, so that the calls can't deadlock.
     *
     * <p>Leave some threads to the executor's other users. For example, Spring Boot's {@code applicationTaskExecutor} has 8 threads, and also
     * runs {@code @Async} methods. One task of the executor runs many items, so a task decorator runs once for each worker, and an item sees
     * the thread-local values that the item before has left, such as its MDC.
     *
     * <p>If a lost key ends this call in a listener or poller of Spring Boot, Highlander blocks the acknowledgement of the message in hand,
     * so that it stays with its source. The handler may clean up, but must not swallow the exception and record its work as done. <b>If it
     * catches the exception, it must call {@link #ensureHeld()} before it stores "failed",</b> because it still has its database connections,
     * and the next holder would skip that work. Where Highlander aborts no connections of handlers, as with {@link WhenStuck#REPORT}, your
     * error handling decides about the message.
     *
     * @throws E the first failure of an item, with later ones suppressed. If an interrupt has followed it, the thread stays interrupted
     * @throws InterruptedException if the calling thread is interrupted, or the child is {@linkplain #isKilled killed}
     * @throws NotHeldException if the term has ended before all items have begun
     * @throws java.util.concurrent.RejectedExecutionException if the executor runs no item and keeps refusing tasks for a second or more
     * @throws IllegalArgumentException if {@code maxParallel} is less than 1
     */
    default <T, E extends Exception> void forEach(
            Iterable<? extends T> items, Executor executor, int maxParallel, ItemTask<? super T, E> task)
            throws E, InterruptedException {
        Objects.requireNonNull(items, "items");
        Objects.requireNonNull(executor, "executor");
        Objects.requireNonNull(task, "task");
        try {
            new ParallelItems(this, executor, maxParallel, ThreadTerms::lend).run(items.iterator(), task);
        } catch (Exception e) {
            CutOff.of(this).filter(cutOff -> cutOff.hasBegun() || !isHeld()).ifPresent(CutOff::keepCurrentMessage);
            throw e;
        }
    }

    /**
     * Reports that the child is still making progress, so that {@link dev.highlander.supervisor.ChildSpec#expectProgress} does not stop it
     * as hung. It is cheap enough for every step of a loop, and has no effect once the child has ended.
     */
    void progress();

    /**
     * Tells other nodes at which address the child can be called, in place of
     * {@linkplain Highlander#address that of its node}. {@link Highlander#locate} then returns this address. The
     * default does nothing, for terms that a test implements.
     *
     * @throws IllegalArgumentException as for {@link Highlander#address}
     */
    default void publish(URI address) {}

    /**
     * Runs {@code hook} when the child is asked to stop, on another thread and before the child is interrupted. Use it to close a socket
     * that the child is blocked on, because such a read ignores interrupts and could {@linkplain Highlander#whenStuck halt the JVM}. A hook
     * that is added after the stop has begun runs at once.
     *
     * <p>Hooks run in the order in which they were added. If one blocks for 20 ms, the remaining hooks run in parallel. The interrupt waits
     * for the hooks, but at most 40 ms when the key is lost. In an orderly stop it waits at most a quarter of the grace, and never more
     * than 5 s.
     *
     * <p>In a job, the hook belongs to the current run, and is called when that run is stopped:
     *
     * <ul>
     *   <li>when the key is lost;
     *   <li>at the run's time limit, with {@link StopReason#NO_PROGRESS}, or when an operator stops the run;
     *   <li>in an orderly stop, when the grace has run out. If the grace is unlimited, the hook is called as soon as the stop begins.
     * </ul>
     *
     * <p><b>Close the subscription before a job's run ends.</b> Otherwise the hook stays in memory until the term ends, and is called then.
     * Highlander logs a warning when a term has 1000 hooks.
     *
     * @return the subscription. Closing it removes the hook, but does not stop a hook that is already running
     */
    Subscription onStop(Consumer<StopReason> hook);
}
