package dev.highlander.spring.internal.messaging.receiver;

import dev.highlander.supervisor.ManagedComponent;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.springframework.context.Lifecycle;

/** A listener container or a flow. Its stop returns only when no handler is in progress. */
public abstract class Receiver implements ManagedComponent {
    public static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private final Lifecycle source;

    private volatile boolean isStarted;

    protected Receiver(Lifecycle source) {
        this.source = source;
    }

    protected abstract void startReceiving();

    protected abstract void stopAndWait();

    /** Checks what Spring creates only after the beans. Called when the context starts. */
    public void checkLateSetup() {}

    @Override
    public final synchronized void start() {
        isStarted = true;
        startReceiving();
    }

    @Override
    public final synchronized void stop() {
        stopAndWait();
        isStarted = false;
    }

    /** Whether Highlander has started it, and has not finished its stop. */
    protected final boolean isStarted() {
        return isStarted;
    }

    /** Undoes a start by other code, such as {@code context.start()} on a standby. */
    public final synchronized void stopIfStartedByOthers() {
        if (!isStarted) {
            stopAndWait();
        }
    }

    /** Returns the answer of the library. A handler may still be in progress when this is false. */
    public boolean isRunning() {
        return source.isRunning();
    }

    /** Whether messages can reach a receiver that {@linkplain #isRunning runs}. A container's start may return long before that. */
    public boolean isReceiving() {
        return true;
    }

    /** Whether the library tells that an error, and not the application, is why it does not {@linkplain #isRunning run}. */
    public boolean hasStoppedAfterError() {
        return false;
    }

    /** Ignores interrupts, because an early return would release the key while a handler works. */
    public static void awaitUninterruptibly(BooleanSupplier condition) {
        boolean interrupted = false;
        while (!condition.getAsBoolean()) {
            interrupted |= Thread.interrupted();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
