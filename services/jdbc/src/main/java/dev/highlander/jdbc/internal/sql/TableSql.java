package dev.highlander.jdbc.internal.sql;

import dev.highlander.jdbc.internal.protocol.Request;
import dev.highlander.jdbc.internal.protocol.Request.Tokens;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;

/**
 * The SQL of the protocol. Each statement checks its conditions against the table, whatever its sender believes.
 *
 * <p>A request about many keys is one statement, not a JDBC batch. A batch needs a transaction, whose row locks would stay if
 * the commit were lost (rule 9).
 *
 * <p>Each connection has its own instance, because a portable node identifies the connection by it (rule 15).
 */
public record TableSql(String incarnation) {
    static final String ENTER =
            "insert into highlander_node (run_id, beat, freed, lease_ms, name) values (?, 0, 0, ?, ?)";

    public static final String POLL = "select run_id, beat, freed, lease_ms from highlander_node";

    /** {@link #POLL} with the number of texts as a fifth column. */
    static final String POLL_WITH_TEXTS =
            "select run_id, beat, freed, lease_ms, (select count(*) from highlander_message"
                    + " where namespace_id = ?) from highlander_node";

    /** {@link #POLL} with the name of the node as a fifth column. */
    static final String POLL_WITH_NAMES = "select run_id, beat, freed, lease_ms, name from highlander_node";

    static final String HEAR = "select sender, number_sent, text_sent from highlander_message where namespace_id = ?"
            + " order by sender, number_sent";

    static final String FORGET = "delete from highlander_message where sender = ? and number_sent <= ?";

    /** Rule 6: deletes a life only if its beat has not changed since it was read. */
    static final String FENCE = "delete from highlander_node where run_id = ? and beat = ?";

    static final String LEAVE = "delete from highlander_node where run_id = ?";

    /** Only for a life without a row. A take treats its keys like those without a holder, so this changes no lock. */
    static final String CLEAR = "update highlander_key set holder = '-' where holder = ?";

    static final String COUNT = "select count(*) from highlander_key where holder = ?";

    static final String ASK = "select n.name, k.token from highlander_key k"
            + " join highlander_node n on n.run_id = k.holder where k.key_id = ?";

    /** The held keys, with their holders. */
    public static final String DIRECTORY = "select k.key_id, k.name, k.token, n.name, n.run_id, n.lease_ms"
            + " from highlander_key k join highlander_node n on n.run_id = k.holder order by k.name";

    /** All keys that were ever claimed. The name of the node is null unless the key is held. */
    static final String KEYS = "select k.key_id, k.name, n.name, k.holder, k.token, n.lease_ms from highlander_key k"
            + " left join highlander_node n on n.run_id = k.holder";

    static final String NODES = "select run_id, name, lease_ms from highlander_node order by name";

    /** These statements change no row. They fail if this user can't create, take or free a key. */
    static final List<String> PROBES = List.of(
            "insert into highlander_key (key_id, holder, token, name)"
                    + " select run_id, run_id, beat, name from highlander_node where 1 = 0",
            "update highlander_key set holder = '-', token = 0 where key_id = '-'",
            "delete from highlander_node where run_id = '-'");

    /** A statement, and the values of its question marks. */
    public record Sql(String text, List<?> values) {
        public static Sql of(String text, Object... values) {
            return new Sql(text, List.of(values));
        }

        private Sql then(String more, Collection<?> itsValues) {
            List<Object> all = new ArrayList<>(values);
            all.addAll(itsValues);
            return new Sql(text + more, all);
        }

        private Sql then(Sql more) {
            return then(more.text, more.values);
        }
    }

    /** New rows for a table and its columns. {@code template} has the question marks that each of the {@code rows} fills. */
    record Insert(String into, String template, List<List<?>> rows) {
        private static <K, V> Insert of(String into, String template, Map<K, V> all, BiFunction<K, V, List<?>> row) {
            List<List<?>> rows = new ArrayList<>();
            all.forEach((key, value) -> rows.add(row.apply(key, value)));
            return new Insert(into, template, rows);
        }

        Sql statement(Dialect dialect, List<List<?>> some) {
            return new Sql(
                    "insert into " + into + " " + dialect.rows(template, some.size()),
                    some.stream().flatMap(List::stream).toList());
        }
    }

    String selectServer() {
        return "select settled, longest_lease_ms, " + incarnation + " from highlander_server where id = 1";
    }

    /** Rules 2, 7 and 10. A late heartbeat must not bring back an earlier beat. */
    Sql beat(Request.Beat beat) {
        return Sql.of(
                "update highlander_node set beat = ?, freed = ? where run_id = ? and beat between ? and ? and "
                        + incarnation + " = ?",
                beat.number(),
                beat.freed(),
                beat.life(),
                beat.lowestBeat(),
                beat.number(),
                beat.incarnation());
    }

    /** Rule 13. */
    Sql readOwn(Request.ReadOwn own) {
        return Sql.of(
                "select key_id, token from highlander_key where holder = ? and " + incarnation + " = ?",
                own.life(),
                own.incarnation());
    }

    /** Rules 7 and 8. */
    String settle() {
        return "update highlander_server set settled = ? where id = 1 and " + incarnation + " = ?";
    }

    /** Reads keys. The life is null unless the holder has a row. */
    static Sql read(Collection<String> keys) {
        return Sql.of("select key_id, token, k.name, n.run_id, k.holder from highlander_key k"
                        + " left join highlander_node n on n.run_id = k.holder where ")
                .then(among(keys));
    }

    /** Creates the rows of keys. {@code keys} maps ids to names. */
    static Insert create(Map<String, String> keys) {
        return Insert.of("highlander_key (key_id, holder, token, name)", "?, '-', 0, ?", keys, List::of);
    }

    /** Rules 4, 7 and 10. */
    Sql take(Request.Take take) {
        return Sql.of("update highlander_key set holder = ?, token = ", take.life())
                .then(byKey(take.keys(), Tokens::next))
                .then(withTokens(take.keys(), Tokens::seen))
                .then(
                        " and (holder = '-'"
                                + " or not exists (select 1 from highlander_node n where n.run_id = highlander_key.holder))"
                                + " and exists (select 1 from highlander_node m where m.run_id = ? and m.beat >= ?)"
                                + " and " + incarnation + " = ?",
                        List.of(take.life(), take.lowestBeat(), take.incarnation()));
    }

    /** Rules 5 and 12: ends terms of a life, which are given as tokens by their keys. */
    static Sql release(String life, Map<String, Long> keys) {
        return Sql.of("update highlander_key set holder = '-'")
                .then(withTokens(keys, Long::longValue))
                .then(" and holder = ?", List.of(life));
    }

    /** Rule 11, for keys that have a row. Holder, token and processes always change together. */
    static Sql announce(Request.Announce announce) {
        return Sql.of(
                        "update highlander_announcement set holder = ?, processes = ?, token = ",
                        announce.life(),
                        announce.processes())
                .then(byKey(announce.keys(), Long::longValue))
                .then(Sql.of(" where "))
                .then(among(announce.keys().keySet()));
    }

    static Sql announcedKeys(Collection<String> keys) {
        return Sql.of("select key_id from highlander_announcement where ").then(among(keys));
    }

    /** Rule 11, for keys that have no row. */
    static Insert announceFirst(Request.Announce announce) {
        return Insert.of(
                "highlander_announcement (key_id, holder, token, processes)",
                "?, ?, ?, ?",
                announce.keys(),
                (key, token) -> List.of(key, announce.life(), token, announce.processes()));
    }

    /** Leaves out the announcements of earlier terms. */
    static Sql readTerms(Collection<String> keys) {
        return Sql.of(
                        "select key_id, holder, token, processes from highlander_announcement a where exists (select 1"
                                + " from highlander_key k where k.key_id = a.key_id and k.holder = a.holder and k.token = a.token) and ")
                .then(among(keys));
    }

    static Insert say(Request.Say say, String namespace) {
        return Insert.of(
                "highlander_message (sender, number_sent, namespace_id, text_sent)",
                "?, ?, ?, ?",
                say.texts(),
                (number, text) -> List.of(say.sender(), number, namespace, text));
    }

    private static <T> Sql withTokens(Map<String, T> keys, ToLongFunction<T> token) {
        return Sql.of(" where ")
                .then(among(keys.keySet()))
                .then(Sql.of(" and token = "))
                .then(byKey(keys, token));
    }

    private static Sql among(Collection<String> keys) {
        return new Sql(
                "key_id in (" + String.join(", ", Collections.nCopies(keys.size(), "?")) + ")", List.copyOf(keys));
    }

    /** Writes the numbers into the SQL text: SQL Server takes 2100 parameters at most, and H2 can't tell their type here. */
    private static <T> Sql byKey(Map<String, T> keys, ToLongFunction<T> number) {
        StringBuilder text = new StringBuilder("case key_id");
        keys.values().forEach(each -> text.append(" when ? then ").append(number.applyAsLong(each)));
        return new Sql(text + " end", List.copyOf(keys.keySet()));
    }
}
