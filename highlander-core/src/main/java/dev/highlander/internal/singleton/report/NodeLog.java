package dev.highlander.internal.singleton.report;

import dev.highlander.internal.request.Sentences;
import dev.highlander.internal.singleton.SingletonView;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Command;
import dev.highlander.time.Agenda;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The log that the singletons of one node share. It writes one line for all keys where each key would say the same. */
public final class NodeLog {
    /** With more singletons than this, standbys are not logged: their lines would flood the log, and each line costs a query. */
    private static final int MAX_STANDBYS_TOLD = 100;

    private record Settle(Duration length, boolean mayBeLonger) {}

    final System.Logger log;

    /** The thread that logs and calls listeners. */
    final Agenda events;

    final TransactionWatch transactions;

    private final Locks locks;
    private final IntSupplier singletonCount;
    private final Set<String> graceWarnings;

    /** The settles that have proved not to be brief, until they are logged. Used on {@link #events}. */
    private final Map<SingletonView, Settle> unloggedSettles = new LinkedHashMap<>();

    /** Used on {@link #events}. */
    private boolean hasWarnedOfLostWaits;

    /** {@code graceWarnings} is a thread-safe set of the reasons that were logged. It may be older than {@code events}. */
    public NodeLog(
            System.Logger log, Agenda events, Locks locks, IntSupplier singletonCount, Set<String> graceWarnings) {
        this.log = log;
        this.events = events;
        this.transactions = new TransactionWatch(log, events, locks);
        this.locks = locks;
        this.singletonCount = singletonCount;
        this.graceWarnings = graceWarnings;
    }

    void post(Level level, String text) {
        events.execute(() -> log.log(level, text));
    }

    /** Ends the thread after the lines that are queued. */
    public void close() {
        events.execute(events::close);
    }

    public void clockLeapt(long nanos, boolean isStep) {
        events.execute(() -> log.log(Level.WARNING, LogLines.leapt(nanos, isStep)));
    }

    boolean logsStandbys() {
        return singletonCount.getAsInt() <= MAX_STANDBYS_TOLD;
    }

    /** Warns if {@code child}, which is the singleton's own or one inside it, asks in vain for an outage grace. {@code limit} is the time of what is around it, if that is fixed. */
    void checkOutageGrace(ChildSpec child, @Nullable Duration limit) {
        Duration wanted = child.outageGrace().orElse(Duration.ZERO);
        if (limit != null && wanted.compareTo(limit) > 0) {
            warnOfOutageGrace(
                    child.id(),
                    "It is inside a tree or another singleton, which has less time. Raise it there, or remove it from a tree.");
        } else if (!wanted.isZero() && wanted.toSeconds() == 0) {
            warnOfOutageGrace(child.id(), "It is only " + wanted.toMillis() + " ms. Check its unit.");
        } else if (!wanted.isZero() && child.start() instanceof Command) {
            warnOfOutageGrace(child.id(), "It is a command, which is killed in time instead. Remove the setting.");
        }
    }

    /** Logs why an outage grace does not apply. Each reason is logged once, because it may hold for a thousand keys. */
    public void warnOfOutageGrace(String id, String why) {
        if (graceWarnings.add(why)) {
            boolean canLoseKey = locks.guarantee().lease().isPresent();
            String text = id + " does not get its outageGrace"
                    + (canLoseKey ? ", so a slow stop in an outage can halt the JVM. " : ". ") + why
                    + " This is logged only for the first such key.";
            post(canLoseKey ? Level.WARNING : Level.INFO, text);
        }
    }

    /** Warns only once, because the cause affects all keys of the node alike. */
    void warnOfLostWaits(Key key) {
        if (!hasWarnedOfLostWaits) {
            hasWarnedOfLostWaits = true;
            log.log(Level.WARNING, key + ": " + LogLines.LOST_WAITS);
        }
    }

    void settles(SingletonView singleton, Duration length, boolean mayBeLonger) {
        unloggedSettles.put(singleton, new Settle(length, mayBeLonger));
    }

    void forgetSettle(SingletonView singleton) {
        unloggedSettles.remove(singleton);
    }

    /** Logs one line for all keys that began to settle at about the same time as {@code singleton}, with the shortest of their waits. */
    void logSettlesWith(SingletonView singleton) {
        if (!unloggedSettles.containsKey(singleton)) {
            return;
        }
        Settle shortest = Collections.min(unloggedSettles.values(), Comparator.comparing(Settle::length));
        List<String> keys = unloggedSettles.keySet().stream()
                .map(each -> each.key().toString())
                .toList();
        unloggedSettles.clear();
        log.log(
                Level.INFO,
                Sentences.list(keys) + ": "
                        + LogLines.settling(shortest.length, shortest.mayBeLonger || keys.size() > 1));
    }
}
