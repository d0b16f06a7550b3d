package dev.highlander.cli.run;

import dev.highlander.Singleton;
import dev.highlander.Standstill;
import dev.highlander.State;
import dev.highlander.TermStart;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.reservation.ReservationStatus;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Ends the wait of a job with {@code --if-free} or {@code --once-per}: finds out whether a standstill forbids the run, or another
 * node still holds or reserves the key after the longest wait.
 */
final class IfFree {
    private enum Found {
        NOTHING,
        FREE,
        TAKEN
    }

    private static final long LOOK_MILLIS = 100;
    private static final long TIMEOUT_SECONDS = 10;
    /**
     * A holder with this node's name is usually this node itself, whose grant is about to arrive. After this many looks, the
     * holder counts as another node with the same name.
     */
    private static final int SAME_NAME_LOOKS = 10;

    private final AtomicReference<Found> found = new AtomicReference<>(Found.NOTHING);
    private final CompletableFuture<String> taken = new CompletableFuture<>();

    /** Completes with the reason why the key is unavailable, if it ever is. No command starts afterwards. */
    CompletableFuture<String> taken() {
        return taken;
    }

    /** Wraps {@code start} so that nothing starts once the run has given up. */
    TermStart around(TermStart start) {
        return term -> {
            if (found.getAndUpdate(known -> known == Found.TAKEN ? known : Found.FREE) == Found.TAKEN) {
                while (true) {
                    TimeUnit.DAYS.sleep(1); // until an interrupt cancels the start
                }
            }
            return start.start(term);
        };
    }

    void watch(Locks locks, Key key, Singleton run, Duration longestWait) {
        Time.system().fork("highlander-if-free", () -> look(locks, key, run, longestWait));
    }

    private void look(Locks locks, Key key, Singleton run, Duration longestWait) {
        long startNanos = System.nanoTime();
        int sameName = 0;
        try {
            while (!run.closed().toCompletableFuture().isDone()) {
                if (waitsForOthers(run) && locks.condition().isReached()) {
                    found.compareAndSet(Found.FREE, Found.NOTHING); // the key was lost
                    Optional<Standstill> standstill = run.standstill();
                    if (standstill.isPresent() && giveUp(run, standstill.get().toString())) {
                        return; // a paused key has no holder
                    }
                    boolean isPatient =
                            Duration.ofNanos(System.nanoTime() - startNanos).compareTo(longestWait) < 0;
                    Optional<String> reserved = reservation(run);
                    if (!isPatient && reserved.isPresent() && giveUp(run, reserved.get())) {
                        return;
                    }
                    Holder holder = isPatient ? null : holder(locks, key).orElse(null);
                    boolean same =
                            holder != null && holder.node().equals(locks.node().name());
                    sameName = same ? sameName + 1 : 0;
                    if (holder != null
                            && (!same || sameName >= SAME_NAME_LOOKS)
                            && isAlive(locks, key, holder)
                            && giveUp(run, holder.node() + " holds the key")) {
                        return;
                    }
                }
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("This thread was interrupted unexpectedly.", e);
        }
    }

    private static boolean waitsForOthers(Singleton run) {
        return run.state() == State.STANDBY || reservation(run).isPresent();
    }

    /** Describes the reservation for which {@code run} waits. A damaged record names no node, and only waiting for it repairs it. */
    private static Optional<String> reservation(Singleton run) {
        ReservationStatus status = ((OpenSingleton) run).view().reservation();
        return run.state() == State.SETTLING
                        && status.kind() == ReservationStatus.Kind.WAITS
                        && !status.detail().isEmpty()
                ? Optional.of("a run on " + status.detail() + " has reserved the key")
                : Optional.empty();
    }

    /** Returns false if the key was granted meanwhile. */
    private boolean giveUp(Singleton run, String why) {
        return waitsForOthers(run) && found.compareAndSet(Found.NOTHING, Found.TAKEN) && taken.complete(why);
    }

    /**
     * A holder without an address may be a row that a killed node has left in a table. The directory waits until that node has
     * sent a heartbeat or counts as dead. Giving up earlier would leave the row there for every later run.
     */
    private static boolean isAlive(Locks locks, Key key, Holder holder) throws InterruptedException {
        KeyDirectory directory = locks.keyDirectory().orElse(null);
        if (holder.address().isPresent() || directory == null) {
            return true;
        }
        try {
            return directory.read().stream()
                    .anyMatch(entry -> entry.holder()
                            .filter(listed ->
                                    entry.key().equals(key) || listed.node().equals(holder.node()))
                            .isPresent());
        } catch (LocksUnavailableException _) {
            return true; // the server may allow no second connection
        }
    }

    private static Optional<Holder> holder(Locks locks, Key key) throws InterruptedException {
        try {
            return locks.holder(key).toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException _) {
            return Optional.empty(); // the next look asks again
        }
    }
}
