package dev.highlander.spring.internal.singleton;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/**
 * The point of a shutdown at which Spring waits for the runs of jobs. {@link SingletonsLifecycle} has begun their grace in an earlier
 * phase, and a bean can have only one phase.
 */
public final class RunsLifecycle implements SmartLifecycle {
    /** After message listeners and Boot's web server, which is gone at {@code DEFAULT_PHASE - 2048}, and before executors. */
    static final int PHASE = DEFAULT_PHASE - 4096;

    private volatile @Nullable Consumer<Runnable> pending;

    public RunsLifecycle() {}

    /** {@code wait} gets Spring's callback when this phase stops. */
    void atStop(Consumer<Runnable> wait) {
        pending = wait;
    }

    @Override
    public void start() {}

    @Override
    public void stop() {
        stop(() -> {});
    }

    @Override
    public void stop(Runnable callback) {
        Consumer<Runnable> wait = pending;
        pending = null;
        if (wait == null) {
            callback.run();
        } else {
            wait.accept(callback);
        }
    }

    @Override
    public boolean isRunning() {
        return pending != null;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
