package dev.highlander.supervisor;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Supervises children: starts them in order, restarts them when they end, and stops them in reverse.
 *
 * <p>Methods may be called from any thread. A method that waits throws {@link InterruptedException} if its thread is
 * interrupted. The supervisor still does what it was asked for.
 */
public interface Supervisor extends AutoCloseable {
    /** Restarts the child that ended, and no other. */
    static SupervisorSpec oneForOne(ChildSpec... children) {
        return SupervisorSpec.of(Strategy.ONE_FOR_ONE, children);
    }

    /** Stops all other children when one has ended, and starts them all again. */
    static SupervisorSpec oneForAll(ChildSpec... children) {
        return SupervisorSpec.of(Strategy.ONE_FOR_ALL, children);
    }

    /** Stops the children that come after the ended child, then restarts the ended child and those children. */
    static SupervisorSpec restForOne(ChildSpec... children) {
        return SupervisorSpec.of(Strategy.REST_FOR_ONE, children);
    }

    /**
     * Closes all supervisors that the JVM's shutdown hook would close, one by one and the latest first, and waits. Use
     * it in a shutdown hook that has more to do afterwards.
     */
    static void closeAll() {
        OpenSupervisors.closeAll();
    }

    /** All children that have not been deleted, in the order of starting. */
    List<ChildInfo> whichChildren();

    /** Counts the children. */
    ChildCounts countChildren();

    /**
     * Starts one more child, the last in the order, and returns when it has been started.
     *
     * @throws StartFailedException if it could not be started; then it is not a child
     * @throws KillIgnoredException if it was started but can't be supervised; it is listed for as long as it may run
     * @throws IllegalArgumentException if a child has the same id, alive or not
     * @throws IllegalStateException if this supervisor is ending or has ended, or is called by the start of one of its
     *     children, which would wait for itself
     */
    void add(ChildSpec child) throws InterruptedException;

    /**
     * Stops a child, and returns when it has ended. The child stays listed, and can be restarted or deleted, unless its
     * spec says {@link Restart#NEVER}. For a child that does not run, this only cancels a pending restart.
     *
     * @throws KillIgnoredException if it has ignored its kill
     * @throws IllegalArgumentException if there is no such child
     * @throws IllegalStateException if this supervisor has ended
     */
    void terminate(String id) throws InterruptedException;

    /**
     * Starts a child that does not run, and returns when it has been started. A child that
     * {@linkplain SupervisorSpec#backoff waits} for its restart waits no longer.
     *
     * @throws StartFailedException if it could not be started; it stays listed
     * @throws KillIgnoredException if it was started but can't be supervised
     * @throws IllegalArgumentException if there is no such child
     * @throws IllegalStateException if it runs or is just being restarted, or this supervisor is ending or has ended, or
     *     is called by the start of one of its children, which would wait for itself
     */
    void restart(String id) throws InterruptedException;

    /**
     * Forgets a child that does not run.
     *
     * @throws IllegalArgumentException if there is no such child
     * @throws IllegalStateException if it runs or is about to be restarted, or this supervisor has ended
     */
    void delete(String id) throws InterruptedException;

    /**
     * Completes when no child runs and none will. The exit is STOPPED after a close, COMPLETED after an automatic
     * shutdown, and FAILED if the supervisor gave up.
     */
    CompletionStage<Exit> ended();

    /**
     * Stops all children, the last one first. Idempotent. Waits until they have ended, and leaves the thread's
     * interrupt flag as it was. If a child calls this, it begins the stop and does not wait.
     *
     * @throws KillIgnoredException if children have ignored their kill, and all others have ended
     */
    @Override
    void close();
}
