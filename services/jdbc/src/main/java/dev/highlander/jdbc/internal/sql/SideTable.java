package dev.highlander.jdbc.internal.sql;

import dev.highlander.internal.database.EmptiedSchemas;
import dev.highlander.jdbc.internal.sql.TableSql.Sql;
import dev.highlander.lock.Condition.Problem;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.Optional;

/**
 * The tables that no lock depends on. If one is missing, denied or locked, the connection stays usable, and the error becomes a
 * refusal with a remedy. Only the caller may decide that a missing table counts as empty.
 */
enum SideTable {
    NOTES("highlander_note", "drains and pauses", "NOTES_DENIED"),
    JOBS("highlander_job", "the records of jobs", "JOBS_DENIED"),
    OUTPUT("highlander_output", "the output of jobs", "OUTPUT_DENIED"),
    ANNOUNCEMENTS("highlander_announcement", "the processes of holders", "NO_CERTIFICATES");

    static final String READ = "select";
    static final String WRITE = "select, insert, update, delete";

    final String table;
    private final String description;
    private final String deniedCode;

    interface Work<T> {
        T run() throws SQLException, RefusedException;
    }

    SideTable(String table, String purpose, String deniedCode) {
        this.table = table;
        this.description = table + " (" + purpose + ")";
        this.deniedCode = deniedCode;
    }

    /** Runs statements that need {@code privileges} on this table, and {@linkplain #explain explains} their failure. */
    <T> T use(Statements statements, String privileges, Work<T> work) throws SQLException, RefusedException {
        try {
            return work.run();
        } catch (SQLException e) {
            throw explain(statements, privileges, e);
        }
    }

    /**
     * Explains why a statement that needs {@code privileges} has failed on this table.
     *
     * @throws SQLException {@code e}, unless the table is missing, denied or locked
     */
    RefusedException explain(Statements statements, String privileges, SQLException e) throws SQLException {
        String said = ": " + Problems.text(e) + ".";
        // Without a lock timeout in the session, a wait for a lock ends like any other slow statement.
        boolean mayBeSlow = statements.leavesSession();
        if (Errors.meaningOf(e) == Errors.Meaning.LOCKED || (mayBeSlow && e instanceof SQLTimeoutException)) {
            String what = "Another transaction locks the table " + description + said;
            String remedy =
                    "Commit or end that transaction" + (mayBeSlow ? ", or find out why statements stall." : ".");
            return new RefusedException(new Problem("LOCKED", what, remedy), e);
        }
        Errors.rethrowUnlessRefused(e);
        if (Problems.isOfRevokedFunction(e)) {
            String what = "A function is denied that this node needs to read the table " + description + said;
            return new RefusedException(new Problem(deniedCode, what, Problems.grantOfFunctions(statements.user())), e);
        }
        if (!statements.hasUser()) {
            String remedy = "Execute \"" + create(statements) + "\".";
            return new RefusedException(
                    new Problem(deniedCode, "The table " + description + " is missing" + said, remedy), e);
        }
        String what = "The table " + description + " is missing, or the user " + statements.user() + " may not "
                + (privileges.equals(READ) ? "read" : "write") + " it" + said;
        return new RefusedException(new Problem(deniedCode, what, remedy(statements, privileges, e)), e);
    }

    /** Names the grant, and also how to create the table if it may be missing. */
    private String remedy(Statements statements, String privileges, SQLException e) throws SQLException {
        String sql = statements.qualified("grant " + privileges + " on " + table) + " to " + statements.user();
        if (this == NOTES) {
            return "Execute \"" + sql + "\". If the table is missing, create it as " + Problems.PRINTER + " prints it.";
        }
        if (Errors.isMissingTable(e) || Errors.mayBeMissingTable(e)) {
            String create = create(statements);
            if (Errors.mayBeMissingTable(e) && statements.dialect() != Dialect.ORACLE) {
                create = create.replace("create table", "create table if not exists");
            }
            sql = create + "; " + sql;
        }
        return "Execute \"" + sql + "\".";
    }

    private String create(Statements statements) {
        return statements.qualified(statements.dialect().create(this).replaceAll("\\s+", " "));
    }

    /** The refusal for a user from whom Postgres hides all rows. A node has to read notes, but need not write them. */
    RefusedException hidden(Statements statements) throws SQLException {
        String what =
                "Row-level security hides the rows of " + description + " from the user " + statements.user() + ".";
        String on = statements.qualified("on " + table);
        String policy = this == NOTES
                ? "highlander_read " + on
                        + " for select using (true)\". It shows the rows to each user who may read the table."
                : "highlander_jobs " + on + " using (true)\". It leaves access to the grants on the table.";
        return new RefusedException(new Problem(deniedCode, what, "Execute \"create policy " + policy));
    }

    /**
     * Tries to create the table, and then works like {@link #use}. A refusal also says why the creation has failed. Nothing is created
     * while the main tables are missing, because {@link Admission} decides when they return.
     */
    <T> T createAndUse(Statements statements, String privileges, Work<T> work) throws SQLException, RefusedException {
        if (statements
                .tryToQuery(Sql.of("select id from highlander_server"), _ -> true)
                .isEmpty()) {
            throw new RefusedException(EmptiedSchemas.PROBLEM);
        }
        Optional<SQLException> failure =
                statements.tryToExecute(statements.dialect().create(this));
        try {
            return use(statements, privileges, work);
        } catch (RefusedException e) {
            if (failure.isPresent()
                    && e.getCause() instanceof SQLException why
                    && (Errors.isMissingTable(why) || Errors.mayBeMissingTable(why))) {
                String what = e.problem().what() + " Creating it failed: " + Problems.text(failure.get()) + ".";
                throw new RefusedException(
                        new Problem(deniedCode, what, e.problem().remedy()), why);
            }
            throw e;
        }
    }
}
