package dev.highlander.internal.job;

import dev.highlander.Term;
import dev.highlander.internal.reservation.InternalTerm;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.internal.supervisor.StopHooks;
import dev.highlander.internal.supervisor.WorkKind;
import dev.highlander.internal.thread.ConnectionHook;
import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.StopReason;
import dev.highlander.time.Time;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * The term as one run sees it, and the stop of that run. A stop calls the run's hooks, then cancels its statements, and then interrupts
 * it. Three seconds later this view ends, so that a task which swallows its interrupt fails its checks of the term and loses its
 * guarded connections. Hooks that are left when the run ends pass to the term itself.
 *
 * <p>A hook that blocks delays the cancel and the interrupt by at most 5 s at the time limit, 250 ms at the end of the grace, and 40 ms if
 * the key is lost.
 */
public final class RunTerm implements Term, InternalTerm {
    private final Term term;
    private final String job;
    private final Time time;
    private final AtomicLong overAt = new AtomicLong(Long.MAX_VALUE);
    private volatile boolean killed;
    private volatile boolean ended;

    @GuardedBy("this")
    private final Set<Hook> hooks = new LinkedHashSet<>();

    @GuardedBy("this")
    private @Nullable StopReason stopping;

    @GuardedBy("this")
    private boolean hasCalledHooks;

    private final class Hook implements Subscription {
        final Consumer<StopReason> code;
        Subscription ofTerm = () -> {};

        Hook(Consumer<StopReason> code) {
            this.code = code;
        }

        @Override
        public void close() {
            synchronized (RunTerm.this) {
                hooks.remove(this);
                ofTerm.close();
            }
        }
    }

    RunTerm(Term term, String job, Time time) {
        this.term = term;
        this.job = job;
        this.time = time;
    }

    @Override
    public Subscription onStop(Consumer<StopReason> code) {
        Hook hook = new Hook(code);
        StopReason why;
        synchronized (this) {
            if (ended) {
                return term.onStop(code);
            }
            hooks.add(hook);
            why = stopping;
        }
        if (why != null) {
            callHooks(why, 0, () -> {});
        }
        return hook;
    }

    /** Takes all steps of a stop. Hooks that block delay the later steps by at most {@code timeoutNanos}. */
    void stop(StopReason why, long timeoutNanos, Runnable interrupt) {
        callHooks(why, timeoutNanos, () -> {
            overAt.compareAndSet(Long.MAX_VALUE, time.nanos() + WorkKind.JOB.cleanUp.toNanos());
            killed = true;
            try {
                take(true, why).forEach(connection -> connection.accept(why));
            } finally {
                interrupt.run();
            }
        });
    }

    /** Calls each of the task's own hooks once, on another thread. */
    void callHooks(StopReason why, long timeoutNanos, Runnable then) {
        List<Consumer<StopReason>> own = take(false, why);
        if (own.isEmpty()) {
            then.run();
        } else {
            new StopHooks(job, time, own, why, then).start(timeoutNanos);
        }
    }

    private synchronized List<Consumer<StopReason>> take(boolean ofConnections, StopReason why) {
        List<Hook> taken = hooks.stream()
                .filter(hook -> (hook.code instanceof ConnectionHook) == ofConnections)
                .toList();
        taken.forEach(hooks::remove);
        stopping = why;
        hasCalledHooks |= !ofConnections && !taken.isEmpty();
        return taken.stream().map(hook -> hook.code).toList();
    }

    /** Ends the run. Returns whether one of its hooks was called, which may have cut it short. */
    synchronized boolean end() {
        ended = true;
        List.copyOf(hooks).forEach(hook -> hook.ofTerm = term.onStop(hook.code));
        hooks.clear();
        return hasCalledHooks;
    }

    /** Keeps this view from ending in the middle of the next run, which may have taken over one of its connections. */
    void spare() {
        if (!isOver()) {
            overAt.set(Long.MAX_VALUE);
        }
    }

    @Override
    public boolean isKilled() {
        return killed || (ended && term.isKilled());
    }

    @Override
    public Reserver reserver() {
        return Reserver.of(term);
    }

    @Override
    public void abortsCall(CompletionStage<?> end) {
        if (term instanceof InternalTerm whole) {
            whole.abortsCall(end);
        }
    }

    @Override
    public Key key() {
        return term.key();
    }

    @Override
    public String node() {
        return term.node();
    }

    @Override
    public long token() {
        return term.token();
    }

    @Override
    public OptionalLong previousToken() {
        return term.previousToken();
    }

    @Override
    public Instant since() {
        return term.since();
    }

    @Override
    public boolean isHeld() {
        return !isOver() && term.isHeld();
    }

    private boolean isOver() {
        long end = overAt.get();
        return end != Long.MAX_VALUE && time.nanos() >= end; // each call of a connection asks
    }

    @Override
    public Duration remaining() {
        return isOver() ? Duration.ZERO : term.remaining();
    }

    @Override
    public void ensureHeld(Duration atLeast) {
        term.ensureHeld(atLeast);
        if (isOver()) {
            throw ((InterruptibleTerm) term)
                    .notHeld("This run of " + job
                            + " was stopped, and its time to clean up is over. The job's code must return now.");
        }
    }

    @Override
    public void progress() {
        term.progress();
    }

    @Override
    public void publish(URI address) {
        term.publish(address);
    }

    @Override
    public int hashCode() {
        return term.hashCode();
    }

    /** A task may compare its term with that of another run or of its singleton, to notice that the key has changed hands. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Term any && term.equals(whole(any));
    }

    /** The singleton's own term, of which {@code term} may be the view of one run. */
    public static Term whole(Term term) {
        return term instanceof RunTerm run ? run.term : term;
    }
}
