package dev.highlander.jdbc.internal.loan;

import dev.highlander.internal.singleton.TermFence;
import dev.highlander.jdbc.internal.connection.PoolSettings;
import dev.highlander.jdbc.internal.connection.PublicUrl;
import dev.highlander.lock.Key;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Names each data source and each key once whose writes stay unfenced, although the application has asked for the fence. */
final class Unfenced {
    private static final Set<Object> NAMED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private static final Set<Key> IN_AUTOCOMMIT = ConcurrentHashMap.newKeySet();

    private Unfenced() {}

    /** Returns whether the lock service allows the fence, and reports {@code source} if not. */
    static boolean isOn(TermFence fence, @Nullable DataSource source) {
        Optional<String> whyOff = fence.whyOff();
        whyOff.ifPresent(why -> report(source, why));
        return whyOff.isEmpty();
    }

    /** {@code why} is a clause that can follow "because". */
    static void report(@Nullable DataSource source, String why) {
        if (NAMED.add(source == null ? Unfenced.class : source)) {
            LoanLog.LOG.log(
                    Level.WARNING,
                    "The transactions of " + (source == null ? "a tied connection" : nameOf(source))
                            + " are not fenced, because " + why
                            + ". An earlier holder's transaction can commit late there, or block the next holder.");
        }
    }

    static boolean hasReportedAutocommit(Key key) {
        return IN_AUTOCOMMIT.contains(key);
    }

    static void reportAutocommit(Key key) {
        if (IN_AUTOCOMMIT.add(key)) {
            LoanLog.LOG.log(
                    Level.WARNING,
                    key
                            + ": a write in autocommit mode is not fenced, so it can arrive after the next holder has started."
                            + " Make it in a transaction, with @Transactional, a TransactionTemplate or setAutoCommit(false).");
        }
    }

    static String nameOf(DataSource source) {
        return "the data source " + PoolSettings.typeOf(source)
                + PoolSettings.urlOf(source)
                        .map(url -> " for " + PublicUrl.of(url))
                        .orElse("");
    }
}
