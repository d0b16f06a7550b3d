package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.LedgerRow;
import dev.highlander.postgres.internal.protocol.LedgerView;
import dev.highlander.postgres.internal.protocol.Lineage;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.protocol.Reply;
import dev.highlander.postgres.internal.protocol.Request;
import dev.highlander.postgres.internal.schema.Timeline;
import dev.highlander.postgres.internal.session.LedgerAdmission.LedgerAccess;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Executes the requests that differ with a ledger. Used by one thread. */
final class LedgerRequests {
    private final SessionConnection connection;
    private final LedgerAccess access;
    private final LedgerSql sql;
    private final ProtocolRunner notes;
    private final SessionSettings settings;
    private boolean wasLocked;

    LedgerRequests(
            SessionConnection connection,
            LedgerAccess access,
            Timeline timeline,
            ProtocolRunner notes,
            SessionSettings settings) {
        this.connection = connection;
        this.access = access;
        this.sql = LedgerSql.of(access.table(), timeline);
        this.notes = notes;
        this.settings = settings;
    }

    /** Runs a request with the role that may use the ledger. */
    private <T> T withRights(PoolRights.Work<T, RefusedException> request) throws SQLException, RefusedException {
        return PoolRights.as(connection.plain(), access.role(), request);
    }

    /** The columns that a check needs for {@link #obstacle}. Their parameter is the {@link #schema}. */
    String checkColumns() {
        return LedgerSql.check(access);
    }

    String schema() {
        return access.table().schema();
    }

    /**
     * Reads from the reply to a check why no key can be taken, if there is a reason. A lock on the ledger's table
     * counts once two checks in a row have seen it.
     *
     * @throws RefusedException if the table is gone. A restored table lacks this session's terms, so the session must end
     */
    Optional<Problem> obstacle(ResultSet row) throws SQLException, RefusedException {
        boolean may = row.getBoolean(4);
        if (row.wasNull()) {
            throw new RefusedException(LedgerProblems.replaced(access.table()));
        }
        boolean staysLocked = wasLocked && row.getBoolean(5);
        wasLocked = row.getBoolean(5);
        if (!may) {
            return Optional.of(LedgerProblems.revoked(access.table()));
        }
        return staysLocked
                ? Optional.of(LedgerProblems.locked("see pg_locks for " + access.table() + "."))
                : Optional.empty();
    }

    Reply read(List<LockId> locks) throws SQLException, RefusedException {
        return withRights(() -> lastTerms(locks));
    }

    private Reply lastTerms(List<LockId> locks) throws SQLException, RefusedException {
        PreparedStatement statement = connection.prepare(sql.read(), locks);
        Map<LockId, LedgerRow> last = new HashMap<>();
        LedgerView view = null;
        try (ResultSet rows = statement.executeQuery()) {
            while (rows.next()) {
                if (rows.getLong(1) == 0) {
                    return new Reply.Checked(false);
                }
                int ceiling = rows.getInt(4);
                if (rows.wasNull()) {
                    throw new RefusedException(LedgerProblems.emptied(access.table()));
                }
                if (rows.getLong(11) != access.oid()) {
                    throw new RefusedException(LedgerProblems.replaced(access.table()));
                }
                Lineage present = new Lineage(access.present().system(), rows.getLong(1));
                Lineage open = rows.getBoolean(5) ? new Lineage(rows.getLong(2), rows.getLong(3)) : null;
                view = new LedgerView(present, open, lease(ceiling), last);
                int place = rows.getInt(6);
                if (place > 0) {
                    last.put(locks.get(place - 1), row(rows));
                }
            }
        }
        connection.refuseWarnings(statement);
        if (view == null) {
            throw new SQLException("The query of the ledger returned no result.");
        }
        return new Reply.Read(view);
    }

    private static LedgerRow row(ResultSet rows) throws SQLException {
        Lineage written = new Lineage(rows.getLong(9), rows.getLong(10));
        return new LedgerRow(rows.getLong(12), LedgerRow.outcomeOf(rows.getString(7)), lease(rows.getInt(8)), written);
    }

    private static Lease lease(int millis) {
        return Lease.of(Duration.ofMillis(millis));
    }

    Reply begin(List<LockId> locks) throws SQLException, RefusedException {
        return withRights(() -> connection.tokens(
                locks,
                sql.begin(),
                locks,
                connection.texts(locks, lock -> notes.keyOf(lock).toString()),
                access.present().system(),
                connection.text().write(settings.node().name()),
                settings.node().run().toString(),
                Math.toIntExact(settings.lease().length().toMillis()),
                access.present().system()));
    }

    /** Returns the locks whose terms have ended. */
    Set<LockId> clean(Request.Clean clean) throws SQLException, RefusedException {
        List<LockId> locks = clean.locks();
        String tokens = Query.array(clean.terms(), Request.LockAndToken::token);
        PreparedStatement statement = connection.prepare(
                sql.clean(),
                locks,
                tokens,
                connection.texts(locks, notes::endingOf),
                connection.channel(),
                connection.channel());
        return withRights(() -> connection.places(statement, locks));
    }

    Reply open() throws SQLException, RefusedException {
        Lineage present = access.present();
        PreparedStatement statement =
                connection.prepare(sql.open(), present.system(), present.timeline(), access.oid());
        withRights(statement::executeUpdate);
        connection.refuseWarnings(statement);
        return new Reply.Checked(true);
    }
}
