package dev.highlander.spring.internal.messaging;

import dev.highlander.spring.internal.PrivateFields;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.integration.endpoint.AbstractPollingEndpoint;
import org.springframework.scheduling.support.CronTrigger;

/** The settings of a polling endpoint that have no getter. A change takes effect at the endpoint's next start. */
record PollerSettings(AbstractPollingEndpoint endpoint) {
    /** Adds advice that runs outside the poll's transaction. */
    void addOutermost(MethodInterceptor advice) {
        List<Advice> chain = adviceChain();
        chain.add(0, advice);
        endpoint.setAdviceChain(chain);
    }

    /** Adds advice that runs inside the poll's transaction. */
    void addInnermost(MethodInterceptor advice) {
        List<Advice> chain = adviceChain();
        chain.add(advice);
        endpoint.setAdviceChain(chain);
    }

    private List<Advice> adviceChain() {
        return new ArrayList<>(
                PrivateFields.<List<Advice>>get(endpoint, "adviceChain").orElse(List.of()));
    }

    /** Whether the application has given the poller an executor with other threads. */
    boolean hasExecutor() {
        return !PrivateFields.<Boolean>require(endpoint, "syncExecutor");
    }

    /** Returns what runs each poll and calls the error handler, even if the application has set no executor. */
    Executor executor() {
        return PrivateFields.require(endpoint, "taskExecutor");
    }

    boolean hasCronTrigger() {
        return PrivateFields.require(endpoint, "trigger") instanceof CronTrigger;
    }
}
