package dev.highlander.jdbc.internal.sql;

import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/** Reads and writes the notes of one namespace. */
final class NoteTable {
    static final String NAME = "highlander_note";

    private final Statements statements;
    private final TextTable texts;

    NoteTable(Statements statements, String namespace) {
        this.statements = statements;
        this.texts = new TextTable(statements, NAME, "note_id", namespace);
    }

    /**
     * Reads the notes, by their ids. Empty if the table is missing.
     *
     * @throws RefusedException if the table is locked, or this user may not read it
     */
    Optional<Map<String, String>> read() throws SQLException, RefusedException {
        try {
            Map<String, String> notes = texts.all();
            if (notes.isEmpty() && texts.isHidden()) {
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

    /** Writes a note, whatever it was. An empty text removes it. */
    void keep(String id, String text) throws SQLException {
        texts.keep(id, text);
    }

    /**
     * Writes a note if it is {@code expected}, and returns whether it was. An empty text stands for no note.
     *
     * @throws RefusedException if the table is locked or missing, or this user may not write it
     */
    boolean replace(String id, String expected, String text) throws SQLException, RefusedException {
        try {
            return texts.replace(id, expected, text);
        } catch (SQLException e) {
            throw refused(e, "write", "select, insert, update, delete");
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
