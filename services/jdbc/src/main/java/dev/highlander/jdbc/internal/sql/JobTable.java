package dev.highlander.jdbc.internal.sql;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Namespace;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads and writes the records of jobs of one namespace, on a connection that no lease depends on. */
public final class JobTable {
    static final String NAME = "highlander_job";

    static final String WRITER = "select, insert, update, delete";
    private static final int ATTEMPTS = 5;

    private final Statements statements;
    private final TextTable texts;
    private final OutputTable outputs;

    interface Work<T> {
        T run() throws SQLException, RefusedException;
    }

    public JobTable(Connection connection, TablePlace place, Namespace namespace) throws SQLException {
        this.statements = Statements.at(connection, place);
        this.texts = new TextTable(statements, NAME, "job_id", KeyId.of(namespace));
        this.outputs = new OutputTable(statements, namespace);
    }

    /** The table of output, on the same connection. */
    public OutputTable outputs() {
        return outputs;
    }

    /** A URL with several hosts may lead to another server than the node's first connection. */
    public void refuseReplica(String url) throws SQLException, RefusedException {
        var unused = Admission.checkRole(statements, url);
    }

    /** Says why the table can't be used. A node creates a missing table if it may. A visitor only has to be able to read. */
    public Optional<Problem> absence(boolean isVisitor) throws SQLException, RefusedException {
        Optional<Problem> absence = probe(isVisitor);
        if (absence.isEmpty() || isVisitor) {
            return absence;
        }
        statements.tryToExecute(statements.dialect().jobTable());
        return probe(false);
    }

    private Optional<Problem> probe(boolean onlyReads) throws SQLException, RefusedException {
        try {
            return explained(onlyReads ? "select" : WRITER, () -> {
                var unused = texts.read(List.of("-"));
                refuseIfHidden();
                if (!onlyReads) {
                    texts.probeWrites();
                }
                return Optional.empty();
            });
        } catch (RefusedException e) {
            if (Problems.isTemporary(e.problem())) {
                throw e;
            }
            return Optional.of(e.problem());
        }
    }

    public Map<String, String> read(Collection<String> ids) throws SQLException, RefusedException {
        return explained("select", () -> shown(texts.read(ids)));
    }

    public Map<String, String> readAll() throws SQLException, RefusedException {
        return explained("select", () -> shown(texts.all()));
    }

    public boolean replace(String id, String expected, String text) throws SQLException, RefusedException {
        return explained(WRITER, () -> texts.replace(id, expected, text));
    }

    private Map<String, String> shown(Map<String, String> records) throws SQLException, RefusedException {
        if (records.isEmpty()) {
            refuseIfHidden();
        }
        return records;
    }

    private void refuseIfHidden() throws SQLException, RefusedException {
        if (texts.isHidden()) {
            String user = statements.user();
            throw new RefusedException(
                    Problems.jobsHidden(user, statements.qualified("create policy highlander_jobs on " + NAME)));
        }
    }

    /** Repeats work that the database has rolled back, and turns an error about this table into a refusal with a remedy. */
    private <T> T explained(String privileges, Work<T> work) throws SQLException, RefusedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return work.run();
            } catch (SQLException e) {
                Errors.Meaning meaning = Errors.meaningOf(e);
                if (meaning == Errors.Meaning.LOCKED || e instanceof SQLTimeoutException) {
                    throw new RefusedException(Problems.jobsLocked(e), e);
                }
                if (meaning == Errors.Meaning.REFUSED) {
                    String remedy = statements.remedy(
                            e, privileges, NAME, statements.dialect().jobTable());
                    throw new RefusedException(Problems.jobsDenied(statements.user(), e, remedy), e);
                }
                if (meaning != Errors.Meaning.UNDONE || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }
}
