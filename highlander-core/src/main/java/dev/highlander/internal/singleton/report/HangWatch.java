package dev.highlander.internal.singleton.report;

import dev.highlander.Term;
import dev.highlander.internal.log.LastingLog;
import dev.highlander.internal.request.Trouble;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Subscription;
import dev.highlander.time.Agenda;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Reports polls and handlers that still use a connection from before an outage, a minute after the node has taken its key back. Their
 * server may be gone, and no cut-off comes while the key is held. Nothing is aborted, because a long transaction looks the same.
 */
public final class HangWatch {
    private static final long LIMIT_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

    private static final Trouble HANG = new Trouble(
            Trouble.Kind.WORK_HANGS, "a poll or handler still uses a database connection from before an outage.");

    /** The connections that the threads of one poller or listener await or hold. */
    public interface Connections {
        /** Returns at once, with a test of whether any of the present connections is still in use. That test may call a pool. */
        BooleanSupplier snapshot();
    }

    private record Suspect(BooleanSupplier isInUse, long overdueAt) {}

    private final Term term;
    private final Connections connections;
    private final Time time;

    /** One for each outage whose connections were in use at the last check. */
    private final List<Suspect> suspects = new CopyOnWriteArrayList<>();

    private volatile Subscription conditions = () -> {};

    @GuardedBy("this")
    private @Nullable BooleanSupplier ofPresentOutage;

    @GuardedBy("this")
    private boolean isChecking;

    private HangWatch(Term term, Connections connections, Time time) {
        this.term = term;
        this.connections = connections;
        this.time = time;
    }

    /** Watches {@code connections} until the child of {@code term} has ended. */
    public static void begin(WorkCondition work, Term term, Connections connections) {
        Locks locks = work.view.locks();
        HangWatch watch = new HangWatch(term, connections, locks.time());
        watch.conditions = locks.listen(watch::become);
        work.hangWatches.add(watch);
    }

    /** Stops listening if the term is over, and returns whether it is. */
    boolean closeIfOver() {
        boolean isOver = !term.isHeld();
        if (isOver) {
            conditions.close();
        }
        return isOver;
    }

    Optional<Trouble> trouble() {
        boolean hangs = term.isHeld() && suspects.stream().anyMatch(each -> time.nanos() >= each.overdueAt);
        return hangs ? Optional.of(HANG) : Optional.empty();
    }

    private synchronized void become(Condition condition) {
        if (!condition.isReached() && ofPresentOutage == null) {
            ofPresentOutage = connections.snapshot();
        } else if (condition.isReached() && ofPresentOutage != null) {
            suspects.add(new Suspect(ofPresentOutage, time.nanos() + LIMIT_NANOS));
            ofPresentOutage = null;
            if (!isChecking) {
                checkLater(time.agenda("highlander-hang-watch"), false);
            }
        }
    }

    private synchronized void checkLater(Agenda agenda, boolean hasWarned) {
        isChecking = !suspects.isEmpty();
        if (isChecking) {
            agenda.at(time.nanos() + CHECK_NANOS, () -> check(agenda, hasWarned));
        } else {
            agenda.close();
        }
    }

    private void check(Agenda agenda, boolean hasWarned) {
        for (Suspect each : List.copyOf(suspects)) { // removeIf would lock the list while a pool blocks
            if (!term.isHeld() || !each.isInUse.getAsBoolean()) {
                suspects.remove(each);
            }
        }
        boolean hangs = trouble().isPresent();
        if (hangs && !hasWarned) {
            LastingLog.named("dev.highlander")
                    .log(Level.WARNING, term.key() + ": " + HANG.text() + " " + Trouble.HANG_ADVICE);
        }
        checkLater(agenda, hangs);
    }
}
