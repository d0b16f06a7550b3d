package dev.highlander.jdbc.internal.fence;

import dev.highlander.jdbc.internal.connection.LoanLog;
import dev.highlander.jdbc.internal.connection.PoolSettings;
import dev.highlander.jdbc.internal.connection.PublicUrl;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Names each data source once whose work stays unfenced. By default, it does so only on Postgres, MySQL and MariaDB. */
public final class Unfenced {
    private static final Set<Object> NAMED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /**
     * @param why a clause that can follow "because"
     * @param remedy a sentence, or else empty
     * @param byDefault how the default fence logs it. The strict fence always warns
     */
    record Cause(String why, String remedy, Level byDefault) {
        static final Cause NO_LOCKS = new Cause(
                "its server has neither the advisory locks of Postgres nor the named locks of MySQL", "", Level.DEBUG);

        static final Cause OLD_MYSQL = new Cause(
                "its server allows a session only one named lock", "Upgrade to MySQL 5.7 or newer.", Level.WARNING);

        static final Cause PROXY = new Cause(
                "a proxy such as ProxySQL invents the numbers of its sessions",
                "Give singletons a pool that connects to the server directly, or through a proxy that passes connections on unchanged.",
                Level.WARNING);

        static final Cause HIDDEN_POOL = new Cause(
                "its pool is unknown or hidden by a wrapper, or its driver is inside a wrapper such as that of AWS",
                "Give singletons HikariCP, Tomcat's pool, DBCP or c3p0 itself, with the plain driver.",
                Level.WARNING);

        static final Cause OTHER_DRIVER = new Cause(
                "its connections do not unwrap to those of a driver for Postgres, MySQL or MariaDB",
                "Use the plain driver, and with Connector/J a URL without loadbalance: and replication:.",
                Level.WARNING);

        /** An administrator who has revoked a permission has chosen that, so it is no warning. */
        static Cause refusal(SQLException refusal) {
            return new Cause(
                    "its server has refused a statement of the fence (" + refusal.getMessage() + ")",
                    "On Postgres, let its roles use advisory locks and read pg_locks. On MySQL and MariaDB, allow get_lock.",
                    "42501".equals(refusal.getSQLState()) ? Level.INFO : Level.WARNING);
        }
    }

    private Unfenced() {}

    /** Reports that the node's lock service rules the strict fence out. {@code why} is a clause that can follow "because". */
    public static void reportLocks(@Nullable DataSource source, String why) {
        report(source, true, new Cause(why, "", Level.DEBUG));
    }

    /** Reports connections behind which the fence finds none of its drivers. Only their URL tells whether that is expected. */
    public static void reportDriver(@Nullable DataSource source, boolean isStrict) {
        if (isFirst(source)
                && (isStrict
                        || (source != null
                                && PoolSettings.urlOf(source)
                                        .orElse("")
                                        .matches("(?s)jdbc:([\\w-]+:)*(postgresql|mysql|mariadb):.*")))) {
            log(source, isStrict, Cause.OTHER_DRIVER);
        }
    }

    static void report(@Nullable DataSource source, boolean isStrict, Cause cause) {
        if (isFirst(source)) {
            log(source, isStrict, cause);
        }
    }

    private static boolean isFirst(@Nullable DataSource source) {
        return NAMED.add(source == null ? Unfenced.class : source);
    }

    private static void log(@Nullable DataSource source, boolean isStrict, Cause cause) {
        LoanLog.LOG.log(
                isStrict ? Level.WARNING : cause.byDefault,
                ("The transactions of " + (source == null ? "a tied connection" : nameOf(source))
                                + " are not fenced, because " + cause.why
                                + ". An earlier holder's transaction can commit late there, or block the next holder. "
                                + cause.remedy)
                        .strip());
    }

    static String nameOf(DataSource source) {
        return "the data source " + PoolSettings.typeOf(source)
                + PoolSettings.urlOf(source)
                        .map(url -> " for " + PublicUrl.of(url))
                        .orElse("");
    }
}
