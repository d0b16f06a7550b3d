package dev.highlander;

import dev.highlander.internal.singleton.SingletonRunner;
import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.StopReason;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One uninterrupted holding of a key by this node, as its child sees it. All methods may be called from any thread, and
 * none does I/O.
 *
 * <p>A child that is restarted in place is handed another of these, of the same term and with the same token; the one before
 * it counts as over, for whatever the earlier child has left behind.
 */
public interface Term {
    /**
     * The term of the child that the current thread belongs to: of a task its thread, of a service the threads that start and
     * stop it, of a tree those of all its children. Empty on any other thread, also on one that a child has started itself.
     */
    static Optional<Term> current() {
        return SingletonRunner.termOf(Thread.currentThread());
    }

    Key key();

    /** The name of this node. */
    String node();

    /** The fencing token: greater than that of every earlier term of the key. Give it to resources that can check it. */
    long token();

    /** When the term began, by the wall clock. */
    Instant since();

    /**
     * Whether the key is ours: for certain, and not known to be lost. In an orderly stop it is until the child is down, so a
     * child may finish its step.
     */
    boolean isHeld();

    /** Whether the child's grace is over, so that it may no longer finish its step. The key may still be ours. */
    default boolean isKilled() {
        return false;
    }

    /** For how long the key is ours even if no further check is confirmed; zero when it is not, or not for certain. */
    Duration remaining();

    /** {@link #ensureHeld(Duration)} for any time at all. */
    default void ensureHeld() {
        ensureHeld(Duration.ZERO);
    }

    /**
     * Returns if the key is ours for {@code atLeast} from now; call it right before a step that must not be done twice.
     *
     * @throws NotHeldException if it is not
     */
    void ensureHeld(Duration atLeast);

    /**
     * Tells that the child makes progress, for one that {@linkplain dev.highlander.supervisor.ChildSpec#expectProgress is
     * expected to}. Cheap enough for every step of a loop; of no effect once the child is gone.
     */
    void progress();

    /**
     * Tells other nodes at which address the child can be called, in place of {@linkplain Highlander#address that of its node}.
     * {@link Highlander#locate} finds it there. Has no effect on a term of another make, such as one of a test.
     *
     * @throws IllegalArgumentException as for {@link Highlander#address}
     */
    default void publish(URI address) {}

    /**
     * Runs {@code hook} when the child is asked to stop, on another thread and before the child's own is interrupted: the
     * place to close the socket that the child is stuck in. A hook given after that runs at once.
     *
     * <p>Hooks run in the order given. A hook may block: after 20 ms, the remaining hooks run beside it. The interrupt waits for
     * the hooks, but at most 40 ms when the key is lost. In an orderly stop it waits at most a quarter of the grace, and 5 s.
     *
     * @return takes the hook back when closed: for one that is about a single step, of which there will be many. A hook that
     *     is running by then goes on
     */
    Subscription onStop(Consumer<StopReason> hook);
}
