package dev.highlander.postgres.internal.session;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.internal.thread.Untraced;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.Intervals;
import dev.highlander.postgres.internal.protocol.LogInLimit;
import dev.highlander.time.Time;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** Logs in for the sessions of a node. Used by the session's thread. */
final class LogIns {
    /** The most attempts at a time. A function of the user may ignore its time limit. */
    private static final int MAX_ATTEMPTS = 8;

    private final Connector connector;
    private final String node;
    private final Lease lease;
    private final Time time;
    private final LogInLimit limit;

    LogIns(Connector connector, SessionSettings settings, Time time) {
        this.connector = connector;
        this.node = settings.node().name();
        this.lease = settings.lease();
        this.time = time;
        this.limit = new LogInLimit(lease);
    }

    long limitMillis() {
        return limit.millis();
    }

    Connector.Link once() throws Exception {
        return connector.connectWithin(limit, time::nanos);
    }

    /**
     * Begins further attempts beside one that hangs, because it would use up the time of an interrupted hold. One attempt at a time
     * keeps the usual limit, as the server may only be slow. The others leave a silent host sooner. Once {@code isUrgent} is
     * false, this works like {@link #once}.
     */
    Connector.Link urgently(BooleanSupplier isUrgent) throws Exception {
        CompletableFuture<Connector.Link> first = new CompletableFuture<>();
        AtomicInteger underWay = new AtomicInteger();
        long apart = Intervals.logInsApart(lease);
        try {
            long patientAt = time.nanos();
            while (isUrgent.getAsBoolean()) {
                if (underWay.get() < MAX_ATTEMPTS) {
                    boolean isPatient = time.nanos() - patientAt >= 0;
                    patientAt = isPatient ? time.nanos() + limit.millis() * 1_000_000 : patientAt;
                    attempt(isPatient ? limit.millis() : 2 * apart / 1_000_000, underWay, first);
                }
                try {
                    return first.get(apart, TimeUnit.NANOSECONDS);
                } catch (TimeoutException | InterruptedException _) {
                    // The next attempt is due.
                }
            }
            return first.cancel(false) ? once() : first.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } finally {
            first.cancel(false);
        }
    }

    /** A failure counts only if no other attempt is under way. */
    private void attempt(long millis, AtomicInteger underWay, CompletableFuture<Connector.Link> first) {
        underWay.incrementAndGet();
        Runnable work = () -> {
            try {
                Connector.Link link = connector.forVisitor(node).connect(millis);
                if (!first.complete(link)) {
                    link.abort();
                }
            } catch (Throwable t) {
                if (underWay.decrementAndGet() == 0) {
                    first.completeExceptionally(t);
                }
            }
        };
        Daemons.thread("highlander-postgres-log-in " + node, LogIns.class.getClassLoader(), Untraced.of(work))
                .start();
    }
}
