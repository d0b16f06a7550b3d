package dev.highlander.postgres.internal.session;

import dev.highlander.internal.thread.Daemons;
import dev.highlander.internal.thread.Untraced;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.postgres.internal.schema.LedgerSchema;
import dev.highlander.postgres.internal.schema.LedgerTable;
import dev.highlander.postgres.internal.session.LedgerAdmission.LedgerAccess;
import dev.highlander.time.Time;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * Follows an application that gives its data source another user, as with Vault. A session outlives its role, so without this, the node
 * would stay connected although each statement on a table fails.
 *
 * <p>The data source is asked only after a denial, because its provider of credentials may create a role for each question. That provider
 * may also be slow, so a thread of its own asks it, logs in, and checks the rights. It then offers that very connection to the session.
 */
public final class LoginRotation {
    private static final System.Logger LOG = System.getLogger("dev.highlander.postgres");

    /** A missing right, and a role that no longer exists. */
    private static final List<String> DENIALS = List.of(LedgerSchema.NOT_ALLOWED, "42704");

    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** Each login that fails adds a pause, up to this many. */
    private static final int MAX_PAUSES = 15;

    /** For a provider that names another user each time. A lasting denial would otherwise renew the session without end. */
    private static final Duration LONG_PAUSE = Duration.ofMinutes(5);

    /** Shorter than the time for which the server keeps the idle connection. */
    private static final long OFFER_MILLIS = 5_000;

    private static final long LOG_IN_MILLIS = 10_000;

    private final Connector connector;
    private final SessionSettings settings;
    private final Time time;
    private final Runnable wakeSession;
    private final AtomicBoolean isTrying = new AtomicBoolean();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong provenLogins = new AtomicLong();

    private volatile long nextTryAt;
    private volatile @Nullable Offer offer;
    private volatile @Nullable LedgerTable ledger;
    private volatile boolean needsRecords;
    private volatile String lastWarning = "";

    // Used on the session's thread.
    private String sessionUser = "";
    private boolean keepsSession;
    private Connector.@Nullable Link accepted;

    /** A connection that works. It belongs to the session if that completes {@code isTaken} first. */
    private record Offer(String user, Connector.Link link, CompletableFuture<Boolean> isTaken) {}

    LoginRotation(Connector connector, SessionSettings settings, Time time, Runnable wakeSession) {
        this.connector = connector;
        this.settings = settings;
        this.time = time;
        this.wakeSession = wakeSession;
        this.nextTryAt = time.nanos();
    }

    public static boolean isDenial(Throwable failure) {
        Throwable cause = failure instanceof RefusedException ? failure.getCause() : failure;
        return cause instanceof SQLException e && DENIALS.contains(String.valueOf(e.getSQLState()));
    }

    public static String userOf(Connection connection) throws SQLException {
        return String.valueOf(connection.getMetaData().getUserName());
    }

    long provenLogins() {
        return provenLogins.get();
    }

    // Calls from the session's thread.

    /** A later login must be able to use the same tables as this new session. */
    void admitted(Connection session, @Nullable LedgerAccess access, boolean usesRecords) throws SQLException {
        sessionUser = userOf(session);
        keepsSession = false;
        ledger = access == null ? null : access.table();
        needsRecords = usesRecords;
    }

    void failedInSession(Throwable failure) {
        if (isDenial(failure)) {
            deniedInSession();
        }
    }

    void deniedInSession() {
        if (!keepsSession) {
            denied(sessionUser);
        }
    }

    /**
     * Accepts a new login that works, unless the session {@code isNeeded} for a key that the node can't take back.
     *
     * @throws RefusedException to end the session. The next one begins with {@link #takeAcceptedLink}
     */
    void endSessionIfDue(BooleanSupplier isNeeded) throws RefusedException {
        if (keepsSession && !isNeeded.getAsBoolean()) {
            keepsSession = false;
            deniedInSession();
        }
        Offer present = offer;
        if (present == null) {
            return;
        }
        String what = "The role " + sessionUser + " lacks rights, and the data source now names " + present.user;
        if (present.user.equals(sessionUser)) {
            present.isTaken.complete(false);
        } else if (isNeeded.getAsBoolean()) {
            present.isTaken.complete(false);
            keepsSession = true;
            warnOnce(what
                    + ". The session of the locks keeps the old role, because a new one would stop a key with stop-on-outage"
                    + " or a number. Other keys may not start here meanwhile, so restart this node soon.");
        } else if (present.isTaken.complete(true)) {
            accepted = present.link;
            throw new RefusedException(new Problem(
                    "SESSION_ENDED", what + ".", "This node connects again with that role, and takes its keys back."));
        }
    }

    Connector.@Nullable Link takeAcceptedLink() {
        Connector.Link link = accepted;
        accepted = null;
        return link;
    }

    // Calls from any thread.

    /** Says that the server has denied something to a connection of {@code user}. Returns at once. */
    public void denied(String user) {
        if (time.nanos() - nextTryAt >= 0 && !isTrying.get()) {
            nextTryAt = time.nanos() + PAUSE.toNanos();
            String name = "highlander-postgres-log-in " + settings.node().name();
            Daemons.thread(name, LoginRotation.class.getClassLoader(), Untraced.of(() -> replace(user)))
                    .start();
        }
    }

    private void replace(String denied) {
        if (isTrying.getAndSet(true)) {
            return;
        }
        try {
            String named = connector.presentUser().orElse(denied);
            if (!named.equals(denied)) {
                tryLogin(named);
            }
        } catch (Exception e) {
            nextTryAt = time.nanos() + PAUSE.toNanos() * Math.min(failures.incrementAndGet(), MAX_PAUSES);
            warnOnce("The role " + denied
                    + " lacks rights, but this node keeps it, because the data source's present login does"
                    + " not work either: " + Problems.behind(e, connector.where()));
        } finally {
            isTrying.set(false);
        }
    }

    private void tryLogin(String named) throws Exception {
        Connector own = connector.forVisitor(settings.node().name());
        Connector.Link link = own.connect(LOG_IN_MILLIS);
        CompletableFuture<Boolean> isTaken = new CompletableFuture<>();
        try {
            checkRights(link.connection(), own);
            failures.set(0);
            String user = userOf(link.connection());
            if (!user.equals(named)) {
                nextTryAt = time.nanos() + LONG_PAUSE.toNanos();
            }
            provenLogins.incrementAndGet();
            offer = new Offer(user, link, isTaken);
            wakeSession.run();
            isTaken.completeOnTimeout(false, OFFER_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        } finally {
            offer = null;
            if (!isTaken.getNow(false)) {
                link.discard();
            }
        }
    }

    private void checkRights(Connection on, Connector own) throws Exception {
        PGConnection driver = on.unwrap(PGConnection.class);
        int threshold = driver.getPrepareThreshold();
        Admission.admitVisitor(on, own);
        ReservationTables records = new ReservationTables(settings, settings.lockMillis(), settings::lockMillis);
        records.search(on);
        if (needsRecords && records.mark() == null) {
            throw new RefusedException(records.hindrance(on));
        }
        LedgerTable table = ledger;
        if (table != null) {
            String write = "update " + table.sql() + " set timeline = timeline where false";
            settings.pool().reachLedger(on, () -> Query.update(on, Query.within(settings.lockMillis(), write)));
        }
        driver.setPrepareThreshold(threshold); // the admission keeps what it finds
    }

    private void warnOnce(String text) {
        if (!text.equals(lastWarning)) {
            lastWarning = text;
            LOG.log(Level.WARNING, "node " + settings.node().name() + ": " + text);
        }
    }
}
