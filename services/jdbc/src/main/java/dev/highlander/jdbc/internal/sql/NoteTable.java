package dev.highlander.jdbc.internal.sql;

import dev.highlander.jdbc.internal.sql.TableSql.Sql;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/** Reads and writes the notes of one namespace. Each write is one statement, so no transaction stays open. */
final class NoteTable {
    static final String NAME = "highlander_note";

    private static final String READ = "select note_id, text_kept from highlander_note where namespace_id = ?";
    private static final String INSERT =
            "insert into highlander_note (namespace_id, note_id, text_kept) values (?, ?, ?)";
    private static final String UPDATE =
            "update highlander_note set text_kept = ? where namespace_id = ? and note_id = ?";
    private static final String DELETE = "delete from highlander_note where namespace_id = ? and note_id = ?";
    /** Returns a row if Postgres hides all notes from this user without an error, because no policy lets it read any. */
    private static final String HIDDEN = "select 1 from pg_type t"
            + " where t.oid = pg_typeof((select n from highlander_note n where false))"
            + " and row_security_active(t.typrelid) and not exists (select 1 from pg_policy p, unnest(p.polroles) r"
            + " where p.polrelid = t.typrelid and p.polpermissive and p.polcmd in ('r', '*')"
            + " and case when r = 0 then true else pg_has_role(r, 'usage') end)";

    private final Statements statements;
    private final String namespace;

    NoteTable(Statements statements, String namespace) {
        this.statements = statements;
        this.namespace = namespace;
    }

    /**
     * Reads the notes, by their ids. Empty if the table is missing.
     *
     * @throws RefusedException if the table is locked, or this user may not read it
     */
    Optional<Map<String, String>> read() throws SQLException, RefusedException {
        try {
            Map<String, String> notes = all();
            if (notes.isEmpty() && isHidden()) {
                throw new RefusedException(Problems.notesHidden(
                        statements.user(), statements.qualified("create policy highlander_read on " + NAME)));
            }
            return Optional.of(notes);
        } catch (SQLException e) {
            if (Errors.isMissingTable(e)) {
                return Optional.empty();
            }
            throw refused(e, "read", "select");
        }
    }

    private Map<String, String> all() throws SQLException {
        return statements.queryMap(Sql.of(READ, namespace), row -> row.getString(2));
    }

    private boolean isHidden() throws SQLException {
        return statements.dialect() == Dialect.POSTGRES
                && !statements.query(Sql.of(HIDDEN), row -> true).isEmpty();
    }

    /** Writes a note, whatever it was. An empty text removes it. */
    void keep(String id, String text) throws SQLException {
        if (text.isEmpty()) {
            statements.update(Sql.of(DELETE, namespace, id));
        } else if (statements.update(Sql.of(UPDATE, text, namespace, id)) == 0) {
            insert(id, text); // of two nodes that insert at the same moment, the first wins
        }
    }

    /**
     * Writes a note if it is {@code expected}, and returns whether it was. An empty text stands for no note.
     *
     * @throws RefusedException if the table is locked or missing, or this user may not write it
     */
    boolean replace(String id, String expected, String text) throws SQLException, RefusedException {
        String ifExpected = " and " + statements.dialect().isExactly("text_kept");
        try {
            if (text.equals(expected)) { // MySQL may not count a row that stays the same
                return all().getOrDefault(id, "").equals(expected);
            }
            if (text.isEmpty()) {
                return statements.update(Sql.of(DELETE + ifExpected, namespace, id, expected)) > 0;
            }
            return (expected.isEmpty() && insert(id, text))
                    || statements.update(Sql.of(UPDATE + ifExpected, text, namespace, id, expected)) > 0;
        } catch (SQLException e) {
            throw refused(e, "write", "select, insert, update, delete");
        }
    }

    /** Returns false if the note exists. */
    private boolean insert(String id, String text) throws SQLException {
        try {
            return statements.update(Sql.of(INSERT, namespace, id, text)) > 0;
        } catch (SQLException e) {
            if (Errors.isDuplicate(e)) {
                return false;
            }
            throw e;
        }
    }

    /** Rethrows an error that is not about this table. */
    private RefusedException refused(SQLException e, String verb, String privileges) throws SQLException {
        if (Errors.meaningOf(e) == Errors.Meaning.LOCKED) {
            return new RefusedException(Problems.notesLocked(verb, e), e);
        }
        if (Errors.isRefused(e)) {
            return new RefusedException(
                    Problems.notesDenied(statements.user(), verb, e, statements.grant(privileges, NAME)), e);
        }
        throw e;
    }
}
