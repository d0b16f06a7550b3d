package dev.highlander.jdbc.internal.sql;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Namespace;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads and writes the records of jobs of one namespace. Only {@link #countUsable} may run on a connection that a lease depends on. */
public final class JobTable {
    private static final int ATTEMPTS = 5;

    private final Statements statements;
    private final TextTable texts;
    private final TextTable ofKeys;
    private final OutputTable outputs;

    /** For a node. */
    public JobTable(Connection connection, TableLocation location, Namespace namespace) throws SQLException {
        this(Statements.at(connection, location), namespace, true);
    }

    JobTable(Statements statements, Namespace namespace, boolean needsPrimary) {
        this.statements = statements;
        this.texts = new TextTable(statements, SideTable.JOBS, "job_id", KeyId.of(namespace), needsPrimary);
        this.ofKeys = new TextTable(statements, SideTable.JOBS, "job_id", KeyId.ofKeyRecords(namespace), needsPrimary);
        this.outputs = new OutputTable(statements, namespace);
    }

    /** The table of output, on the same connection. */
    public OutputTable outputs() {
        return outputs;
    }

    /** A URL with several hosts may lead to another server than the node's first connection. */
    public void refuseReplica(String url) throws SQLException, RefusedException {
        var _ = Admission.checkRole(statements, url);
    }

    /** Says why the table can't be used. A node creates a missing table if it may. A visitor only has to be able to read. */
    public Optional<Problem> absence(boolean isVisitor) throws SQLException, RefusedException {
        Optional<Problem> absence = refusalOf(() -> probe(isVisitor));
        return absence.isEmpty() || isVisitor
                ? absence
                : refusalOf(() -> SideTable.JOBS.createAndUse(statements, SideTable.WRITE, () -> probe(false)));
    }

    /** Says why this user can't both read and write the table. Creates nothing. */
    public Optional<Problem> refusalOfWrites() throws SQLException, RefusedException {
        return refusalOf(() -> probe(false));
    }

    private Map<String, String> probe(boolean onlyReads) throws SQLException, RefusedException {
        return explained(onlyReads ? SideTable.READ : SideTable.WRITE, () -> {
            Map<String, String> none = texts.unlessHidden(texts.read(List.of("-")));
            if (!onlyReads) {
                texts.probeWrites();
            }
            return none;
        });
    }

    private static Optional<Problem> refusalOf(SideTable.Work<?> work) throws SQLException, RefusedException {
        try {
            work.run();
            return Optional.empty();
        } catch (RefusedException e) {
            if (Problems.isTemporary(e.problem())) {
                throw e;
            }
            return Optional.of(e.problem());
        }
    }

    /** Counts the rows of the namespace. Returns 0 if the table is missing, or if this user may not read and write it. */
    long countUsable() throws SQLException, RefusedException {
        try {
            long count = texts.count() + ofKeys.count();
            if (count > 0) {
                texts.probeWrites();
            }
            return count;
        } catch (SQLException e) {
            if (Errors.isRefused(e)) {
                return 0;
            }
            throw SideTable.JOBS.explain(statements, SideTable.WRITE, e);
        }
    }

    public Map<String, String> read(Collection<String> ids) throws SQLException, RefusedException {
        return explained(SideTable.READ, () -> texts.unlessHidden(texts.read(ids)));
    }

    public Map<String, String> reread(Map<String, String> known) throws SQLException, RefusedException {
        return explained(SideTable.READ, () -> texts.unlessHidden(texts.read(known.keySet(), known)));
    }

    public Map<String, String> readAll() throws SQLException, RefusedException {
        return explained(SideTable.READ, () -> texts.unlessHidden(texts.all()));
    }

    public boolean replace(String id, String expected, String text) throws SQLException, RefusedException {
        return explained(SideTable.WRITE, () -> texts.replace(id, expected, text));
    }

    public Map<String, String> readKeyRecords() throws SQLException, RefusedException {
        return explained(SideTable.READ, () -> ofKeys.unlessHidden(ofKeys.all()));
    }

    public boolean replaceKeyRecord(String id, String expected, String text) throws SQLException, RefusedException {
        return explained(SideTable.WRITE, () -> ofKeys.replace(id, expected, text));
    }

    /** Repeats work that the database has rolled back, and turns an error about this table into a refusal with a remedy. */
    private <T> T explained(String privileges, SideTable.Work<T> work) throws SQLException, RefusedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return SideTable.JOBS.use(statements, privileges, work);
            } catch (SQLException e) {
                if (Errors.meaningOf(e) != Errors.Meaning.UNDONE || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }
}
