package dev.highlander.spring.internal.messaging.pollers.sources;

import java.util.concurrent.Executor;
import org.aopalliance.intercept.MethodInterceptor;

/** The settings that a source needs of the endpoint that polls it. */
public interface Poller {
    /** Adds advice that runs inside the poll's transaction. */
    void addInnermost(MethodInterceptor advice);

    /** Whether the application has given the poller an executor with other threads. */
    boolean hasExecutor();

    /** Returns what runs each poll and calls the error handler, even if the application has set no executor. */
    Executor executor();
}
