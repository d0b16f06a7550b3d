package dev.highlander.spring.internal.connections;

import dev.highlander.Term;
import dev.highlander.internal.singleton.CutOff;
import dev.highlander.lock.Subscription;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Takes the database away from the handlers of one start of a listener or poller, shortly before they would halt the JVM. Core decides
 * when. The owner must keep each message in hand with its source once that {@linkplain #hasBegun has begun}.
 */
public final class HandlerCutOff {
    public static final HandlerCutOff NEVER = new HandlerCutOff(null, null, false);

    static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private static final ThreadLocal<@Nullable HandlerConnections> OF_THREAD = new ThreadLocal<>();

    private final @Nullable Term term;
    private final @Nullable CutOff decision;
    private final boolean keepsInterrupt;
    private final Set<HandlerConnections> threads = ConcurrentHashMap.newKeySet();
    private volatile boolean refusesConnections;
    private volatile boolean isCalledOff;

    private HandlerCutOff(@Nullable Term term, @Nullable CutOff decision, boolean keepsInterrupt) {
        this.term = term;
        this.decision = decision;
        this.keepsInterrupt = keepsInterrupt;
    }

    public static boolean isSwitchedOn(BeanFactory beans) {
        return Binder.get(beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class))
                .bind("highlander.abort-connections", Boolean.class)
                .orElseGet(() -> true);
    }

    /**
     * Prepares the cut-off for the term of the current thread, unless that term can't end in a halt.
     *
     * @param keepsInterrupt true if the owner interrupts its handlers too, so that no interrupt may be cleared
     * @param fence keeps the handlers from acknowledging. None of them sees a failure before it has returned
     */
    public static HandlerCutOff prepare(boolean keepsInterrupt, Runnable fence) {
        Optional<Term> term = Term.current();
        CutOff decision = term.flatMap(CutOff::of).orElse(null);
        if (decision == null) {
            return NEVER;
        }
        HandlerCutOff cutOff = new HandlerCutOff(term.orElseThrow(), decision, keepsInterrupt);
        decision.setSteps(fence, () -> cutOff.cut(term.orElseThrow()));
        return cutOff;
    }

    public boolean isPossible() {
        return decision != null;
    }

    /** If so, the outcome of a handler says nothing about its message, because it may have swallowed its failure. */
    public boolean hasBegun() {
        return decision != null && decision.hasBegun() && !isCalledOff;
    }

    /** Leaves the handlers alone, because a failure would lose a message. */
    public void callOff() {
        isCalledOff = true;
    }

    /** Notes the connections that the current thread borrows, until it closes the result. */
    public Subscription cover() {
        if (term == null || OF_THREAD.get() != null) {
            return () -> {};
        }
        HandlerConnections connections = new HandlerConnections(term, () -> refusesConnections, keepsInterrupt);
        OF_THREAD.set(connections);
        threads.add(connections);
        return () -> {
            threads.remove(connections);
            OF_THREAD.remove();
        };
    }

    /** Refuses the current thread all connections after {@code nanos}, for the rest of its life. */
    public void limitConnections(long nanos) {
        long end = System.nanoTime() + nanos;
        OF_THREAD.set(new HandlerConnections(Objects.requireNonNull(term), () -> System.nanoTime() - end > 0, true));
    }

    static @Nullable HandlerConnections ofCurrentThread() {
        return OF_THREAD.get();
    }

    private void cut(Term lost) {
        if (isCalledOff) {
            return;
        }
        refusesConnections = true;
        threads.forEach(HandlerConnections::cut);
        LOG.log(
                Level.WARNING,
                "{0} has lost its key and has not stopped in time, so its handlers lose their database connections. The messages in"
                        + " hand are not acknowledged, and the next holder may repeat them.",
                lost.key());
    }
}
