package dev.highlander.jdbc.internal.sql;

import dev.highlander.jdbc.internal.protocol.Reply;
import dev.highlander.jdbc.internal.sql.TableSql.Sql;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Namespace;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The reservations in the table of jobs, on the connection of the locks. That connection comes back first after an outage, and a run
 * that exhausts the application's pool can't take it away. This class creates nothing.
 */
public final class ReservationTable {
    private static final Rights GRANTED = new Rights(Optional.empty());
    /** Returns a row if a right is missing. Unlike a refused statement, it leaves no error in the log of Postgres. */
    private static final String LACKS_RIGHTS = "select 1 from unnest(array['select', 'insert', 'update', 'delete']) r"
            + " where not has_table_privilege(to_regclass(?), r)";

    private final Statements statements;
    private final Namespace namespace;
    private @Nullable TextTable texts;
    private @Nullable Rights rights;
    /** Whether the table exists, and this user was able to write it. */
    private boolean isWritable;

    /** Says why this user can't obey reservations. A table that certainly does not exist needs no rights. */
    public record Rights(Optional<Problem> denial) {}

    ReservationTable(Statements statements, Namespace namespace) {
        this.statements = statements;
        this.namespace = namespace;
    }

    @Nullable
    Rights rights() {
        return rights;
    }

    /** Finds the rights, unless they are known to be granted. A lock on the table leaves them unknown. */
    void checkRights() throws SQLException {
        if (!GRANTED.equals(rights) && !isStillDenied()) {
            var _ = use(true, () -> {
                probeWrites();
                Reply none = new Reply.Reservations(texts().unlessHidden(texts().read(List.of("-"))));
                rights = GRANTED;
                return none;
            });
        }
    }

    private boolean isStillDenied() throws SQLException {
        return rights != null
                && statements.dialect() == Dialect.POSTGRES
                && !statements
                        .query(Sql.of(LACKS_RIGHTS, statements.fullPrefix() + SideTable.JOBS.table), _ -> true)
                        .isEmpty();
    }

    /** The table may be newer than this connection. A node must not wait for a reservation that it could never end. */
    Reply read(List<String> ids) throws SQLException {
        return use(true, () -> {
            Map<String, String> found = texts().unlessHidden(texts().read(ids));
            if (!found.isEmpty() && !isWritable) {
                probeWrites();
            }
            return new Reply.Reservations(found);
        });
    }

    Reply replace(String id, String expected, String text) throws SQLException {
        return use(false, () -> new Reply.Rows(unlocked(id).replace(id, expected, text) ? 1 : 0));
    }

    private void probeWrites() throws SQLException {
        unlocked("-").probeWrites();
        isWritable = true;
    }

    /** On MySQL a query goes before each write, because a write would wait for a whole second. */
    private TextTable unlocked(String id) throws SQLException {
        if (statements.dialect() == Dialect.MYSQL) {
            texts().awaitLocks(id);
        }
        return texts();
    }

    private TextTable texts() throws SQLException {
        if (texts == null) {
            texts = new TextTable(statements.brief(), SideTable.JOBS, "job_id", KeyId.ofKeyRecords(namespace), true);
        }
        return texts;
    }

    /** Throws only errors that concern the locks too, because an exception ends the connection. */
    private Reply use(boolean isMissingEmpty, SideTable.Work<Reply> work) throws SQLException {
        try {
            return work.run();
        } catch (RefusedException hidden) {
            return denied(hidden.problem());
        } catch (SQLException e) {
            if (isMissingEmpty && Errors.isMissingTable(e)) {
                rights = GRANTED;
                isWritable = false;
                return new Reply.Reservations(Map.of());
            }
            if (Errors.meaningOf(e) == Errors.Meaning.OTHER || e instanceof SQLTimeoutException) {
                return new Reply.Unusable(new Problem(
                        "LOCKED",
                        "A statement on the table " + SideTable.JOBS.table + " has failed: " + Problems.text(e) + ".",
                        "If another transaction locks that table, commit or end it."));
            }
            Problem problem =
                    SideTable.JOBS.explain(statements, SideTable.WRITE, e).problem();
            return Errors.isRefused(e) ? denied(problem) : new Reply.Unusable(problem);
        }
    }

    private Reply denied(Problem problem) {
        rights = new Rights(Optional.of(problem));
        isWritable = false;
        return new Reply.Unusable(problem);
    }
}
