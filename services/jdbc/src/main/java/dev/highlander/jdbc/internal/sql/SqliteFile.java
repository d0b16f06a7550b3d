package dev.highlander.jdbc.internal.sql;

import dev.highlander.jdbc.internal.sql.TableSql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * The file behind a connection to SQLite. With a write-ahead log, the connection goes on writing to a file that was deleted or
 * replaced, while new nodes use another. Rule 15 needs that connection to break.
 *
 * @param key identifies the file; empty if the file system can't do that
 */
record SqliteFile(String path, Optional<Object> key) {
    /** Returns nothing for a database in memory, and for other products. */
    static Optional<SqliteFile> of(Connection connection, Statements statements) throws SQLException {
        if (!connection.getMetaData().getDatabaseProductName().equals("SQLite")) {
            return Optional.empty();
        }
        Sql file = Sql.of("select file from pragma_database_list where name = 'main' and file <> ''");
        return statements.query(file, row -> row.getString(1)).stream()
                .findFirst()
                .map(path -> new SqliteFile(path, keyAt(path)));
    }

    void checkInPlace() throws SQLException {
        if (!key.equals(keyAt(path))) {
            throw new SQLException("its file was deleted or replaced", "08006");
        }
    }

    private static Optional<Object> keyAt(String path) {
        try {
            return Optional.ofNullable(Files.readAttributes(Path.of(path), BasicFileAttributes.class)
                    .fileKey());
        } catch (IOException | InvalidPathException _) {
            return Optional.empty();
        }
    }
}
