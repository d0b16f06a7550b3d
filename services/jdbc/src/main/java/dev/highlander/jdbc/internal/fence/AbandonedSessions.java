package dev.highlander.jdbc.internal.fence;

import dev.highlander.internal.singleton.TermFence;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.jdbc.internal.connection.Getters;
import dev.highlander.jdbc.internal.connection.LoanLog;
import dev.highlander.lock.Key;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;

/**
 * The links of the connections that this process has aborted or lost. In a network cut the server does not hear of that, so it keeps their
 * sessions. No other session has such a link, so ending one can never harm a stranger.
 */
final class AbandonedSessions {
    /** By default, TCP keepalives end a forgotten session after two hours and some minutes. */
    private static final long FORGET_NANOS = Duration.ofHours(3).toNanos();

    private static final int MAX_LINKS_OF_KEY = 64;
    private static final long RETRY_NANOS = Duration.ofSeconds(2).toNanos();

    /** Longer than the kernel would have gone on sending an ordinary close. */
    private static final long GIVE_UP_NANOS = Duration.ofMinutes(3).toNanos();

    private record Links(List<Long> all, long latestNanos) {}

    private record Reset(TermFence term, long link, long atNanos) {}

    private static final Map<Key, Links> OF_KEYS = new ConcurrentHashMap<>();

    /** A pool has an entry while its thread runs. */
    private static final IdentityHashMap<DataSource, List<Reset>> RESETS = new IdentityHashMap<>();

    private AbandonedSessions() {}

    static List<Long> linksOf(Key key) {
        Links links = OF_KEYS.get(key);
        return links == null ? List.of() : links.all;
    }

    /** Makes the work of {@code key} end the session before its next statement. */
    static synchronized void add(Key key, long link) {
        long now = System.nanoTime();
        OF_KEYS.values().removeIf(each -> now - each.latestNanos > FORGET_NANOS);
        List<Long> all = new ArrayList<>(linksOf(key));
        all.add(link);
        OF_KEYS.put(
                key, new Links(List.copyOf(all.subList(Math.max(0, all.size() - MAX_LINKS_OF_KEY), all.size())), now));
    }

    /** Ends a session whose socket was reset. A reset is sent only once, and the work may never return to this node. */
    static synchronized void endSoon(DataSource pool, TermFence term, long link) {
        if (RESETS.putIfAbsent(pool, new ArrayList<>()) == null) {
            Daemons.shared("highlander-resets", () -> endAll(pool)).start();
        }
        RESETS.computeIfAbsent(pool, _ -> new ArrayList<>()).add(new Reset(term, link, System.nanoTime()));
    }

    private static void endAll(DataSource pool) {
        while (true) {
            LockSupport.parkNanos(RETRY_NANOS);
            List<Reset> due = dueIn(pool, Boolean.TRUE.equals(Getters.LENIENT.value(pool, "isClosed")));
            if (due.isEmpty()) {
                return;
            }
            try {
                ClearingPass.onConnection(pool, false, (driver, session) -> {
                    for (Reset each : due) {
                        if (Clearing.endAbandoned(driver, session, each.term, each.link)) {
                            forget(pool, each);
                        }
                    }
                });
            } catch (SQLException | RuntimeException e) {
                LoanLog.LOG.log(Level.DEBUG, "The session of an aborted connection can't be ended yet.", e);
            }
        }
    }

    /** A closed node gives up, because a borrow would start Tomcat's pool again after the application has closed it. */
    private static synchronized List<Reset> dueIn(DataSource pool, boolean isClosed) {
        List<Reset> due = new ArrayList<>(RESETS.getOrDefault(pool, List.of()));
        due.removeIf(each -> isClosed || each.term.isNodeClosed() || System.nanoTime() - each.atNanos > GIVE_UP_NANOS);
        if (due.isEmpty()) {
            RESETS.remove(pool);
        } else {
            RESETS.put(pool, due);
        }
        return List.copyOf(due);
    }

    private static synchronized void forget(DataSource pool, Reset reset) {
        RESETS.computeIfAbsent(pool, _ -> new ArrayList<>()).remove(reset);
    }
}
