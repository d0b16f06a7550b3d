package dev.highlander;

import dev.highlander.internal.singleton.SingletonRunner;
import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.StopReason;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * One uninterrupted holding of a key by this node, as its child sees it. All methods may be called from any thread, and
 * none does I/O.
 *
 * <p>A child that is restarted in place gets a new {@code Term} object with the same token. The earlier object counts
 * as ended, in case the earlier child has left code running.
 */
public interface Term {
    /**
     * Returns the term of the child that the current thread belongs to. A task has its own thread, a service has the
     * threads that start and stop it, and a tree has those of all its children. Empty on any other thread, even one
     * that a child has started itself.
     */
    static Optional<Term> current() {
        return SingletonRunner.termOf(Thread.currentThread());
    }

    Key key();

    /** The name of this node. */
    String node();

    /**
     * The fencing token, which is greater than the token of every earlier term of the key. Give it to resources that
     * can check it.
     */
    long token();

    /** The token of the key's term just before this one, if the lock service is certain of it. */
    default OptionalLong previousToken() {
        return OptionalLong.empty();
    }

    /** The beginning of the term, by the wall clock. */
    Instant since();

    /**
     * Whether this node certainly holds the key. In an orderly stop it holds the key until the child is down, so the
     * child may finish its step. For a job's run that is cut short, this is false from 3 s after its interrupt on.
     */
    boolean isHeld();

    /** Whether the child's grace has run out, or a job's run is cut short, so that it must not finish its step. This node may still hold the key. */
    default boolean isKilled() {
        return false;
    }

    /**
     * The time for which this node holds the key even if no further check is confirmed. Zero if the key is lost or
     * uncertain.
     */
    Duration remaining();

    /** Calls {@link #ensureHeld(Duration)} with a time of zero. */
    default void ensureHeld() {
        ensureHeld(Duration.ZERO);
    }

    /**
     * Checks that this node holds the key for {@code atLeast} from now. Call it right before a step that must not be
     * done twice.
     *
     * @throws NotHeldException if the key is lost, or is certain for less than {@code atLeast}, or if this run was cut short 3 s ago
     */
    void ensureHeld(Duration atLeast);

    /**
     * Reports progress of a child that {@linkplain dev.highlander.supervisor.ChildSpec#expectProgress is expected to}
     * do so. It is cheap enough for every step of a loop, and has no effect once the child is gone.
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
     * Runs {@code hook} when the child is asked to stop, on another thread and before the child is interrupted. Use it
     * to close a socket that the child is blocked on. A hook that is added after the stop has begun runs at once.
     *
     * <p>Hooks run in the order given. A hook may block: after 20 ms, the remaining hooks run in parallel. The interrupt waits
     * for the hooks, but at most 40 ms when the key is lost. In an orderly stop it waits at most a quarter of the grace, and
     * never more than 5 s.
     *
     * <p>In a job, the hook belongs to the run. It is called when the key is lost, at the end of the grace, or at the time limit with
     * {@link StopReason#NO_PROGRESS}. Only a grace without a limit calls it at its start. A hook that outlasts its run stays with the term,
     * so close its subscription when the run ends. A term logs a warning when it has 1000 hooks.
     *
     * @return the subscription. Close it to remove a hook that concerns only one of many steps; a running hook goes on
     */
    Subscription onStop(Consumer<StopReason> hook);
}
