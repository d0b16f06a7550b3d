package dev.highlander.cli.guard;

import dev.highlander.Term;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.lock.Subscription;
import dev.highlander.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * One {@code guard.sh} for many commands of an agent. It sees them as a single command: they share a cookie, the first digits of
 * their marks, and a parent control group. Its deadline is the earliest of theirs. These differ only if some runs have reserved their keys.
 */
final class SharedGuard {
    private static final Duration NO_END = Duration.ofNanos(Long.MAX_VALUE);
    /** For zero, no deadline would be sent, and the guard may have none yet. */
    private static final Duration MOMENT = Duration.ofNanos(1);

    private final Guard guard;
    private final NestedEnclosures enclosures;
    private final Deadline deadline;
    private final OpenRuns runs;
    private final Duration margin;
    private final Set<Share> shares = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    @GuardedBy("this")
    private boolean hasFailed;

    SharedGuard(Guard guard, NestedEnclosures enclosures, Duration margin) {
        this.guard = guard;
        this.enclosures = enclosures;
        this.margin = margin;
        this.deadline = new Deadline(this::remaining, margin, guard);
        this.runs = new OpenRuns(guard);
        guard.order(enclosures.orders());
        guard.order("starting"); // a start may be under way at any moment
        guard.failed().thenAccept(this::fail);
        Time.system()
                .fork(
                        "highlander-deadline",
                        () -> deadline.tellUntil(() -> isClosed, () -> {
                            failIfLate();
                            evictExpiring();
                            runs.tellEnds();
                        }));
    }

    private Duration remaining() {
        return shares.stream().map(Share::remaining).min(Duration::compareTo).orElse(NO_END);
    }

    /**
     * Kills each command whose deadline is near, if another has more time. Its stop began four margins before the end of its hold, and the
     * guard kills all commands one margin before that end. This runs every half margin, so it leaves at least a margin for the kill.
     */
    private void evictExpiring() {
        Duration near = margin.multipliedBy(5).dividedBy(2);
        Duration stopBegins = margin.multipliedBy(4);
        List<Share> expiring = shares.stream()
                .filter(share -> share.remaining().compareTo(near) < 0)
                .toList();
        if (!expiring.isEmpty()
                && shares.stream().anyMatch(share -> share.remaining().compareTo(stopBegins) > 0)) {
            expiring.forEach(share -> share.failed.complete(Guard.EVICTED));
        }
    }

    /** Any order after the deadline makes the guard kill again. So it also finds a command that was started after a freeze. */
    private void failIfLate() {
        if (deadline.hasPassed()) {
            guard.order("started");
            fail(Guard.EXPIRED);
        }
    }

    private void fail(String how) {
        synchronized (this) {
            hasFailed = true;
        }
        shares.forEach(share -> share.failed.complete(how));
        close();
    }

    /** Returns the guard of one more command, or null if this guard can't protect any. */
    @Nullable
    Guard share() {
        failIfLate();
        synchronized (this) {
            if (hasFailed || !guard.isAlive()) {
                return null;
            }
            Share share = new Share();
            shares.add(share);
            return share;
        }
    }

    /** Ends the guard, unless a command is left. */
    synchronized void close() {
        if (shares.isEmpty() && !isClosed) {
            isClosed = true;
            guard.done();
            enclosures.close();
        }
    }

    void awaitEndIfClosed() {
        if (isClosed) {
            guard.awaitEnd();
        }
    }

    private final class Share implements Guard {
        private final long run = runs.begin();
        private final CompletableFuture<String> failed = new CompletableFuture<>();
        private volatile NestedEnclosures.@Nullable Nested enclosure;
        private volatile Subscription freeing = () -> {};

        @GuardedBy("this")
        private @Nullable Term term;

        @GuardedBy("this")
        private Duration lastLeft = Duration.ZERO;

        @GuardedBy("this")
        private long lastLookNanos;

        /** A term that has ended has no time left, but its command may use the rest of the last lease to stop. */
        synchronized Duration remaining() {
            long now = System.nanoTime();
            Duration left = term == null ? NO_END : term.remaining();
            if (!left.isZero()) {
                lastLeft = left;
                lastLookNanos = now;
            }
            Duration rest = lastLeft.minusNanos(System.nanoTime() - lastLookNanos);
            return rest.compareTo(MOMENT) < 0 ? MOMENT : rest;
        }

        @Override
        public synchronized Deadline deadline(Term of, Duration margin) throws IOException {
            freeing = Reserver.of(of).beforeFreeing(this::shorten);
            lastLookNanos = System.nanoTime();
            lastLeft = of.remaining();
            if (lastLeft.isZero()) {
                throw new IOException("its key is lost"); // such a deadline would kill the other commands too
            }
            term = of;
            return deadline;
        }

        private void shorten(Duration left) {
            synchronized (this) {
                lastLookNanos = System.nanoTime();
                lastLeft = left;
            }
            deadline.tellOrWarn();
        }

        @Override
        public boolean isShared() {
            return true;
        }

        @Override
        public Enclosure enclose(Enclosures kind, String cookie) throws IOException {
            NestedEnclosures.Nested made = enclosures.enclose(cookie, run);
            enclosure = made;
            return made;
        }

        @Override
        public CompletionStage<String> failed() {
            return failed;
        }

        @Override
        public void order(String line) {
            if (line.startsWith("started")) {
                failIfLate();
            }
        }

        @Override
        public void done() {
            runs.end(run);
            freeing.close();
            synchronized (SharedGuard.this) {
                shares.remove(this);
                if (hasFailed) {
                    close();
                }
            }
            if (!shares.isEmpty()) {
                deadline.tellOrWarn(); // this command's deadline may be near, and must not kill the reserved runs
            }
        }

        /** Kills from this process, because the guard would kill all commands. */
        @Override
        public void strike() {
            NestedEnclosures.Nested own = enclosure;
            if (own != null) {
                own.killAll();
            }
            done();
        }
    }
}
