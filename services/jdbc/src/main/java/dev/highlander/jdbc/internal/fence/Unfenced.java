package dev.highlander.jdbc.internal.fence;

import dev.highlander.jdbc.internal.connection.LoanLog;
import dev.highlander.jdbc.internal.connection.PoolSettings;
import dev.highlander.jdbc.internal.connection.PublicUrl;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Names each data source once whose work stays unfenced, although the application has asked for the strict fence. */
public final class Unfenced {
    private static final Set<Object> NAMED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private Unfenced() {}

    /** {@code why} is a clause that can follow "because". */
    public static void report(@Nullable DataSource source, String why) {
        if (NAMED.add(source == null ? Unfenced.class : source)) {
            LoanLog.LOG.log(
                    Level.WARNING,
                    "The transactions of " + (source == null ? "a tied connection" : nameOf(source))
                            + " are not fenced, because " + why
                            + ". An earlier holder's transaction can commit late there, or block the next holder.");
        }
    }

    static String nameOf(DataSource source) {
        return "the data source " + PoolSettings.typeOf(source)
                + PoolSettings.urlOf(source)
                        .map(url -> " for " + PublicUrl.of(url))
                        .orElse("");
    }
}
