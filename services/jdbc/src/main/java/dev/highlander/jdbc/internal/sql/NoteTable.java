package dev.highlander.jdbc.internal.sql;

import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/** Reads and writes the notes of one namespace. */
final class NoteTable {
    private final Statements statements;
    private final TextTable texts;

    NoteTable(Statements statements, String namespace) {
        this.statements = statements;
        this.texts = new TextTable(statements, SideTable.NOTES, "note_id", namespace, false);
    }

    /**
     * Reads the notes, by their ids. Empty if the table is missing.
     *
     * @throws RefusedException if the table is locked, or this user may not read it
     */
    Optional<Map<String, String>> read() throws SQLException, RefusedException {
        try {
            return Optional.of(texts.unlessHidden(texts.all()));
        } catch (SQLException e) {
            if (Errors.isMissingTable(e)) {
                return Optional.empty();
            }
            throw SideTable.NOTES.explain(statements, SideTable.READ, e);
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
        return SideTable.NOTES.use(statements, SideTable.WRITE, () -> texts.replace(id, expected, text));
    }
}
