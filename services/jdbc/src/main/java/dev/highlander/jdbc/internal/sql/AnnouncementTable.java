package dev.highlander.jdbc.internal.sql;

import dev.highlander.jdbc.internal.protocol.Reply.TermRow;
import dev.highlander.jdbc.internal.protocol.Request;
import dev.highlander.jdbc.internal.sql.TableSql.Sql;
import dev.highlander.lock.Condition.Problem;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the announcements of terms, one row for each key. Certificates of death only save time. So a table that is
 * missing, denied or locked causes a warning, and is left alone until the next {@link #probe}.
 */
final class AnnouncementTable {
    private static final String PRIVILEGES = "select, insert, update";
    private static final String NAME = SideTable.ANNOUNCEMENTS.table;

    private final Statements statements;
    private @Nullable Problem problem;

    AnnouncementTable(Statements statements) {
        this.statements = statements;
    }

    Optional<Problem> warning() {
        return Optional.ofNullable(problem);
    }

    /** Checks that this user may read and write the table. Creates a missing table if the user may. */
    void probe() throws SQLException {
        problem = null;
        unlessUnusable(0L, () -> {
            if (statements
                    .tryToQuery(Sql.of("select count(*) from " + NAME + " where key_id = '-'"), _ -> true)
                    .isEmpty()) {
                return SideTable.ANNOUNCEMENTS.createAndUse(statements, PRIVILEGES, this::probeWrites);
            }
            return probeWrites();
        });
    }

    private long probeWrites() throws SQLException {
        statements.update(Sql.of("insert into " + NAME + " (key_id, holder, token, processes)"
                + " select key_id, holder, token, processes from " + NAME + " where 1 = 0"));
        return statements.update(Sql.of("update " + NAME + " set token = 0 where key_id = '-'"));
    }

    /** Returns the number of rows that were written. */
    long write(Request.Announce announce) throws SQLException {
        return unlessUnusable(0L, () -> {
            long updated = statements.update(TableSql.announce(announce));
            if (updated == announce.keys().size()) {
                return updated;
            }
            Map<String, Long> missing = new TreeMap<>(announce.keys());
            statements
                    .query(TableSql.announcedKeys(missing.keySet()), row -> row.getString(1))
                    .forEach(missing::remove);
            return missing.isEmpty()
                    ? updated
                    : updated
                            + statements.insert(TableSql.announceFirst(
                                    new Request.Announce(announce.life(), missing, announce.processes())));
        });
    }

    Map<String, TermRow> read(List<String> keys) throws SQLException {
        return unlessUnusable(
                Map.of(),
                () -> statements.queryMap(
                        TableSql.readTerms(keys),
                        row -> new TermRow(row.getString(2), row.getLong(3), row.getString(4))));
    }

    private <T> T unlessUnusable(T nothing, SideTable.Work<T> work) throws SQLException {
        if (problem != null) {
            return nothing;
        }
        try {
            return SideTable.ANNOUNCEMENTS.use(statements, PRIVILEGES, work);
        } catch (RefusedException e) {
            problem = Problems.noCertificates(e.problem());
            return nothing;
        }
    }
}
