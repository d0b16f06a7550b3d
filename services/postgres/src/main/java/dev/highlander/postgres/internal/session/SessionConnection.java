package dev.highlander.postgres.internal.session;

import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Holder;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.protocol.PostgresProtocol;
import dev.highlander.postgres.internal.protocol.Presence;
import dev.highlander.postgres.internal.protocol.Reply;
import dev.highlander.postgres.internal.schema.Timeline;
import dev.highlander.postgres.internal.session.LedgerAdmission.LedgerAccess;
import dev.highlander.postgres.internal.text.DatabaseEncoding;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/** Prepares a session's statements, reads their answers, and listens. Used by one thread, except for {@link #wake}. */
public final class SessionConnection {
    private static final System.Logger LOG = System.getLogger("dev.highlander.postgres");

    /** The longest wait on a connection that nothing can wake. */
    private static final long BLIND_WAIT_NANOS = 20_000_000L;

    /**
     * A notification.
     *
     * @param sender the backend that sent it, as the server says
     * @param payload the text
     */
    public record Notification(int sender, String payload) {}

    /** Sends questions about sessions over {@code connection}. */
    public record Asker(Connection connection) implements SessionQuestion.Asker<SQLException> {
        public SessionQuestion.Answer ask(SessionQuestion question) throws SQLException {
            try {
                return question.askPostgres(this);
            } catch (SQLException e) {
                if (Problems.isOfConnection(e)) {
                    throw e;
                }
                return SessionQuestion.Answer.FORBIDDEN;
            }
        }

        @Override
        public int pid() throws SQLException {
            return connection.unwrap(PGConnection.class).getBackendPID();
        }

        @Override
        public boolean sendsSimpleQueries() throws SQLException {
            return Query.canSendSimply(connection);
        }

        @Override
        public boolean hasState(Exception failure, String state) {
            return failure instanceof SQLException sql && state.equals(sql.getSQLState());
        }

        @Override
        public String valueOf(String query) throws SQLException {
            return Objects.requireNonNull(Query.terminating(connection, query));
        }
    }

    private final Connector.Link link;
    private final Connection connection;
    private final PGConnection driver;
    private final DatabaseEncoding text;
    private final String channel;
    private final LockRequests requests;
    private final @Nullable LedgerNotes notes;
    private final List<String> unsentAnswer = new ArrayList<>();
    private final Set<String> toldOf = new HashSet<>();
    private final Map<String, PreparedStatement> statements = new HashMap<>();

    /** {@code access} is null for a session without a ledger. */
    SessionConnection(
            Connector.Link link,
            SessionSettings settings,
            Timeline timeline,
            @Nullable LedgerAccess access,
            ProtocolRunner runner)
            throws SQLException {
        this.link = link;
        this.connection = link.connection();
        this.driver = connection.unwrap(PGConnection.class);
        this.text = DatabaseEncoding.of(connection);
        this.channel = settings.channel();
        LedgerRequests ledger = access == null ? null : new LedgerRequests(this, access, timeline, runner, settings);
        this.requests = new LockRequests(this, settings, timeline, ledger);
        this.notes = access == null
                ? null
                : new LedgerNotes(
                        connection, access.table(), settings.namespace(), settings.pool(), settings.lockMillis());
    }

    LockRequests requests() {
        return requests;
    }

    /** Returns null without a ledger. */
    @Nullable
    LedgerNotes notes() {
        return notes;
    }

    /** Returns the connection itself, for statements that are not cached. */
    Connection plain() {
        return connection;
    }

    String channel() {
        return channel;
    }

    /** Logs each kind of problem once in a session. */
    void warn(Problem of) {
        if (toldOf.add(of.code())) {
            LOG.log(System.Logger.Level.WARNING, of.toString());
        }
    }

    /** Reads rows of two columns: a 1-based index into {@code locks}, and the token of that lock's term. */
    Reply tokens(List<LockId> locks, String sql, Object... parameters) throws SQLException, RefusedException {
        Map<LockId, Long> tokens = new HashMap<>();
        try (ResultSet rows = query(sql, parameters)) {
            while (rows.next()) {
                tokens.put(locks.get(rows.getInt(1) - 1), rows.getLong(2));
            }
        }
        return new Reply.Began(tokens);
    }

    /** Executes a query or a {@link ForcedFlush}, and refuses its warnings. */
    ResultSet query(String sql, Object... parameters) throws SQLException, RefusedException {
        PreparedStatement statement = prepare(sql, parameters);
        ResultSet rows = ForcedFlush.isTransaction(sql) ? ForcedFlush.execute(statement) : statement.executeQuery();
        refuseWarnings(statement);
        return rows;
    }

    /** Returns the locks whose row has true in its second column. The first column is a 1-based index into {@code locks}. */
    Set<LockId> places(PreparedStatement statement, List<LockId> locks) throws SQLException, RefusedException {
        Set<LockId> done = new LinkedHashSet<>();
        try (ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                if (rows.getBoolean(2)) {
                    done.add(locks.get(rows.getInt(1) - 1));
                }
            }
        }
        refuseWarnings(statement);
        return done;
    }

    /** Finds the holder of {@code lock}. {@code tokens} gives the token of a backend's term, if it is known. */
    Optional<Holder> holder(LockId lock, IntFunction<OptionalLong> tokens) throws SQLException {
        try (ResultSet row = prepare(Sql.HOLDER, lock).executeQuery()) {
            if (!row.next()) {
                return Optional.empty();
            }
            String name = row.getString(1);
            int backend = row.getInt(3);
            return Optional.of(new Holder(
                    name == null || name.isEmpty() ? "backend " + backend : DatabaseEncoding.nodeOf(name),
                    Optional.ofNullable(row.getString(2)),
                    tokens.apply(backend),
                    Optional.empty()));
        }
    }

    /** Queues this node's keys as the answer to a {@code who} message. */
    void queueAnswer(long nonce, List<Presence> presences) {
        presences.forEach(presence -> unsentAnswer.add(text.write(presence.wire(nonce))));
        unsentAnswer.add("that-is-all " + nonce);
    }

    /** Sends one batch of that answer, so that a long one can't delay a check. Returns false if nothing was left. */
    boolean continueAnswer() throws SQLException {
        if (unsentAnswer.isEmpty()) {
            return false;
        }
        List<String> batch = unsentAnswer.subList(0, Math.min(unsentAnswer.size(), PostgresProtocol.BATCH));
        notifyIfRoom(batch);
        batch.clear();
        return true;
    }

    /** Sends notifications, if there is room for them. */
    void notifyIfRoom(List<String> messages) throws SQLException {
        try {
            notifyOrThrow(messages);
        } catch (SQLException e) {
            if (!Problems.isLeftUndone(e)) {
                throw e;
            }
        }
    }

    /** Sends notifications, and fails if there is no room for them. */
    void notifyOrThrow(List<String> messages) throws SQLException {
        Array all = connection.createArrayOf("text", messages.toArray());
        prepare(Sql.ANSWER, channel, all).executeQuery().close();
    }

    /** The notifications since the last call. Does not wait. */
    List<Notification> notifications() throws SQLException {
        return convert(driver.getNotifications());
    }

    /** Waits until a notification arrives, {@link #wake} is called, or {@code nanos} have passed. */
    @SuppressWarnings("ReferenceEquality")
    List<Notification> await(long nanos) throws SQLException {
        // Collect pending notifications first. With some pending, the driver does not wait but keeps reading. A wake-up
        // could then stop it in the middle of a message, and the rest of that message would corrupt the next reply.
        List<Notification> before = notifications();
        if (!before.isEmpty()) {
            return before;
        }
        if (link.waker() == Connector.Waker.NONE) {
            // Wait here, because the driver would wait without a limit for the rest of a partly received message.
            LockSupport.parkNanos(this, Math.min(nanos, BLIND_WAIT_NANOS));
            return notifications();
        }
        long millis = Math.max(1, nanos / 1_000_000);
        link.waker().mayBeWoken(true);
        try {
            return convert(driver.getNotifications((int) Math.min(Integer.MAX_VALUE, millis)));
        } finally {
            link.waker().mayBeWoken(false);
        }
    }

    void wake() {
        link.waker().wake();
    }

    /** Ends the session in an orderly way. */
    void close() throws SQLException {
        link.close();
    }

    /** Closes the socket without telling the server. */
    void abort() {
        link.abort();
    }

    public static List<Notification> convert(PGNotification @Nullable [] came) {
        List<Notification> all = new ArrayList<>();
        if (came != null) {
            for (PGNotification one : came) {
                all.add(new Notification(one.getPID(), one.getParameter()));
            }
        }
        return all;
    }

    /**
     * Ends the session on a warning. For instance, a cancelled wait for synchronous replication succeeds with only a
     * warning.
     */
    void refuseWarnings(PreparedStatement statement) throws SQLException, RefusedException {
        refuse(statement.getWarnings());
        refuse(connection.getWarnings());
        connection.clearWarnings();
    }

    private void refuse(@Nullable SQLWarning first) throws RefusedException {
        for (SQLWarning each = first; each != null; each = each.getNextWarning()) {
            ServerErrorMessage said = each instanceof PSQLWarning warning ? warning.getServerErrorMessage() : null;
            if (said != null && Problems.isOfLostLock(said)) {
                continue; // the reply shows the loss too
            }
            if (said == null || !Problems.isOfUpkeep(said)) {
                throw new RefusedException(Problems.warned(String.valueOf(each.getMessage())));
            }
            warn(Problems.serverWarns(said));
        }
    }

    /** Each statement is prepared once in a session. */
    PreparedStatement prepare(String sql, Object... parameters) throws SQLException {
        PreparedStatement statement = statements.get(sql);
        if (statement == null) {
            statement = connection.prepareStatement(sql);
            statements.put(sql, statement);
        }
        return Query.set(statement, parameters);
    }

    DatabaseEncoding text() {
        return text;
    }

    Array texts(List<LockId> locks, Function<LockId, String> of) throws SQLException {
        return connection.createArrayOf(
                "text", locks.stream().map(of).map(text::write).toArray());
    }
}
