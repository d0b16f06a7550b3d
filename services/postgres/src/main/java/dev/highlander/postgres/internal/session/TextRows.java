package dev.highlander.postgres.internal.session;

import dev.highlander.internal.crypto.Sha256;
import dev.highlander.internal.shared.BatchedWrites.Change;
import dev.highlander.postgres.internal.session.Query.Source;
import dev.highlander.postgres.internal.text.TextDelta;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The texts of one namespace in the table of notes or of job records, by their ids. Each write is one statement. A read
 * fails if row-level security applies, so a hidden text never counts as absent.
 *
 * @param table the name of the table, as SQL
 * @param column the column that has the texts
 * @param namespace the hash of the namespace
 * @param lockMillis how long a statement may wait for a lock
 * @param isDurable whether a commit waits for the disk and the synchronous standbys
 * @param source the servers that may answer a read
 */
public record TextRows(
        Connection connection,
        String table,
        String column,
        String namespace,
        long lockMillis,
        boolean isDurable,
        Source source) {
    /** Follows the hash of the namespace in the records about keys, which sets them apart. It is part of the stored format. */
    public static final String OF_KEYS = " keys";

    private static final String OF_ID = " where namespace = ? and id = ?::uuid";

    /** With durable writes. */
    public TextRows(
            Connection connection, String table, String column, String namespace, long lockMillis, Source source) {
        this(connection, table, column, namespace, lockMillis, true, source);
    }

    public TextRows waitingAtMost(long millis) {
        return new TextRows(connection, table, column, namespace, millis, isDurable, source);
    }

    public Map<String, String> all() throws SQLException {
        return select("", List.of(namespace));
    }

    public Map<String, String> read(Collection<String> ids) throws SQLException {
        return select(" and id = any (?::uuid[])", List.of(namespace, array(ids)));
    }

    /** Like {@link #read}, but the server leaves out the parts that the {@code known} texts have. */
    public Map<String, String> reread(Map<String, String> known) throws SQLException {
        String sql = "select id::text, " + TextDelta.betweenSql("known.hashes", column) + " from " + table
                + " join unnest(?::uuid[], ?::text[]) as known (id, hashes) using (id) where namespace = ?";
        List<String> ids = List.copyOf(known.keySet());
        List<String> hashes =
                ids.stream().map(known::get).map(TextDelta::hashes).toList();
        Map<String, String> texts = query(sql, List.of(array(ids), array(hashes), namespace));
        texts.replaceAll((id, delta) -> TextDelta.apply(delta, known.getOrDefault(id, "")));
        return texts;
    }

    private static String array(Collection<String> words) {
        return "{" + String.join(",", words) + "}";
    }

    private Map<String, String> select(String condition, List<String> parameters) throws SQLException {
        return query("select id::text, " + column + " from " + table + " where namespace = ?" + condition, parameters);
    }

    private Map<String, String> query(String sql, List<String> parameters) throws SQLException {
        Query.Reader<Map.Entry<String, String>> entry = row -> Map.entry(row.getString(1), row.getString(2));
        return Query.all(connection, source.within(lockMillis, sql), parameters, entry).stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (_, second) -> second));
    }

    /** Writes a text, whatever it was. An empty text removes it. */
    void keep(String id, String text) throws SQLException {
        if (text.isEmpty()) {
            write("delete from " + table + OF_ID, namespace, id);
        } else {
            write(upsert(), namespace, id, text);
        }
    }

    /** Writes a text if it is {@code expected}, and returns whether it was. An empty text stands for no row. */
    public boolean replace(String id, String expected, String text) throws SQLException {
        if (expected.isEmpty()) {
            return text.isEmpty()
                    ? read(List.of(id)).values().stream().allMatch(String::isEmpty)
                    : write(upsert() + " where known." + column + " = ''", namespace, id, text);
        }
        return text.isEmpty()
                ? write("delete from " + table + OF_ID + " and " + column + " = ?", namespace, id, expected)
                : updateIf(id, expected, text, "?", true);
    }

    /** Like {@link #replace} for texts that are not empty, if the SQL {@code condition} holds for its one {@code parameter}. */
    boolean updateIf(String id, String expected, String text, String condition, Object parameter) throws SQLException {
        String sql = "update " + table + " set " + column + " = " + TextDelta.applySql("?", column) + OF_ID + " and "
                + TextDelta.sha256Sql(column) + " = ? and " + condition;
        return write(sql, TextDelta.between(expected, text), namespace, id, Sha256.of(expected), parameter);
    }

    /** Makes the changes whose texts are as expected, and returns whether all were. A join might scan the whole namespace. */
    public boolean replaceAll(List<Change> changes) throws SQLException {
        String ofRow = "(case id" + " when ?::uuid then ?::text".repeat(changes.size()) + " end)";
        String sql = "update " + table + " set " + column + " = " + TextDelta.applySql(ofRow, column)
                + " where namespace = ? and id = any (?::uuid[]) and " + TextDelta.sha256Sql(column) + " = " + ofRow;
        List<Object> parameters = new ArrayList<>();
        changes.forEach(
                each -> Collections.addAll(parameters, each.id(), TextDelta.between(each.expected(), each.text())));
        Collections.addAll(
                parameters, namespace, array(changes.stream().map(Change::id).toList()));
        changes.forEach(each -> Collections.addAll(parameters, each.id(), Sha256.of(each.expected())));
        return update(sql, parameters.toArray()) == changes.size();
    }

    private String upsert() {
        return "insert into " + table + " as known (namespace, id, " + column + ") values (?, ?::uuid, ?)"
                + " on conflict (namespace, id) do update set " + column + " = excluded." + column;
    }

    private boolean write(String sql, Object... parameters) throws SQLException {
        return update(sql, parameters) > 0;
    }

    private long update(String sql, Object... parameters) throws SQLException {
        String limited = isDurable ? Query.durable(lockMillis, sql) : Query.atOnce(lockMillis, sql);
        return Query.update(connection, limited, parameters);
    }
}
