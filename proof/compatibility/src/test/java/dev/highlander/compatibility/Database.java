package dev.highlander.compatibility;

import dev.highlander.embedded.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** An empty database of Postgres for one test, which shows its content as lines. */
final class Database implements AutoCloseable {
    private final PostgresServer server = PostgresServer.shared(18);
    private final String name = server.newDatabase();
    private final Connection connection;

    Database() throws SQLException {
        connection = server.connect(name);
    }

    String url() {
        return server.url(name);
    }

    Connection connection() {
        return connection;
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** A line for each row, with blanks between its values. */
    List<String> query(String sql) throws SQLException {
        List<String> lines = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            while (row.next()) {
                StringJoiner line = new StringJoiner(" ");
                for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
                    line.add(row.getString(column));
                }
                lines.add(line.toString());
            }
        }
        return lines;
    }

    /** The columns of all tables, the columns that an insert must name, and the primary keys. */
    List<String> tables() throws SQLException {
        String columns = " from information_schema.columns where table_schema = 'public'";
        List<String> lines = query("select table_name, column_name, data_type" + columns);
        lines.addAll(query("select table_name, 'needs', string_agg(column_name, ', ' order by column_name)" + columns
                + " and is_nullable = 'NO' and column_default is null group by table_name"));
        lines.addAll(query("select conrelid::regclass, pg_get_constraintdef(oid) from pg_constraint"
                + " where contype = 'p' and connamespace = 'public'::regnamespace"));
        return lines;
    }

    /**
     * The rows of a table, as statements that insert them again.
     *
     * @param examples values for the columns that differ from run to run
     */
    List<String> rows(String table, Map<String, String> examples) throws SQLException {
        List<String> lines = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select * from " + table)) {
            while (row.next()) {
                StringJoiner columns = new StringJoiner(", ", " (", ")");
                StringJoiner values = new StringJoiner("', '", " values ('", "')");
                for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                    String column = row.getMetaData().getColumnName(i);
                    if (row.getString(i) != null) {
                        columns.add(column);
                        values.add(examples.getOrDefault(column, row.getString(i)));
                    }
                }
                lines.add("insert into " + table + columns + values);
            }
        }
        return lines;
    }

    /** Inserts the rows of {@code table} that releases have written. */
    void restore(Promises rows, String table) throws Exception {
        List<String> inserts = rows.recorded().stream()
                .filter(line -> line.startsWith("insert into " + table + " "))
                .toList();
        if (inserts.isEmpty()) {
            throw new AssertionError("No release has recorded a row of " + table + ".");
        }
        for (String insert : inserts) {
            execute(insert);
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
        server.dropDatabase(name);
    }
}
