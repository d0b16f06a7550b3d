package dev.highlander.postgres.internal.text;

import static java.util.stream.Collectors.joining;

import dev.highlander.internal.crypto.Sha256;
import java.util.List;

/**
 * Describes a text by an earlier one that both the node and the server have, so that a job's history does not travel with each run.
 *
 * <p>A text consists of parts between semicolons. A delta is a format string whose arguments are the parts of the earlier text: after
 * {@code a;b;c}, the delta of {@code new;a;b} is {@code new;%1$s;%2$s}. Java and Postgres share that syntax. No delta is ever stored.
 */
public final class TextDelta {

    /** The hexadecimal digits by which a reader names a part. A write compares the full hash of the whole text instead. */
    private static final int DIGITS = 12;

    private TextDelta() {}

    public static String between(String earlier, String text) {
        List<String> known = parts(earlier);
        return parts(text).stream()
                .map(part -> known.contains(part) ? "%" + (known.indexOf(part) + 1) + "$s" : part.replace("%", "%%"))
                .collect(joining(";"));
    }

    /** Like {@link #between}, in SQL. The server has only the {@link #hashes} of the earlier text. */
    public static String betweenSql(String hashes, String text) {
        return "(select coalesce(string_agg(coalesce('%' || pg_catalog.array_position(" + partsSql(hashes) + ", left("
                + sha256Sql("part") + ", " + DIGITS
                + "))::text || '$s', replace(part, '%', '%%')), ';' order by place), '')"
                + " from pg_catalog.unnest(" + partsSql(text) + ") with ordinality as parts (part, place))";
    }

    public static String apply(String delta, String earlier) {
        return delta.formatted(parts(earlier).toArray());
    }

    public static String applySql(String delta, String earlier) {
        return "pg_catalog.format(" + delta + ", variadic " + partsSql(earlier) + ")";
    }

    public static String hashes(String text) {
        return parts(text).stream()
                .map(part -> Sha256.of(part).substring(0, DIGITS))
                .collect(joining(";"));
    }

    /** Equals {@link Sha256#of(String)}, whatever the encoding of the database. */
    public static String sha256Sql(String text) {
        return "encode(sha256(convert_to(" + text + "::text, 'UTF8')), 'hex')";
    }

    private static List<String> parts(String text) {
        return List.of(text.split(";", -1));
    }

    private static String partsSql(String text) {
        return "string_to_array(" + text + "::text collate \"C\", ';')";
    }
}
