package dev.highlander.jdbc.internal.fence;

import java.util.regex.Pattern;

/**
 * Recognizes the statements that must precede the first query of a transaction, and so the fence's mark. After a query, Postgres refuses
 * another isolation level, and a {@code LOCK} comes too late for the snapshot.
 */
final class LeadingSql {
    private static final String GAP = "(?:\\s++|--[^\\n]*+|/\\*.*?\\*/)*+";

    private static final Pattern WITHOUT_SNAPSHOT = Pattern.compile("(?is)" + GAP
            + "(set|reset|show|lock|begin|start|savepoint|release|rollback|listen|unlisten|notify|checkpoint)\\b");

    private static final Pattern NEEDS_TO_BE_FIRST = Pattern.compile("(?i)\\b(transaction|isolation|lock\\b)");

    private LeadingSql() {}

    /** A text such as {@code set local ...; update ...} can follow the mark, so its rows are never locked without one. */
    static boolean mustPrecedeQueries(String sql) {
        if (!WITHOUT_SNAPSHOT.matcher(sql).lookingAt()) {
            return false;
        }
        for (String statement :
                sql.replaceAll("(?s)'[^']*+'|--[^\\n]*+|/\\*.*?\\*/", " ").split(";", -1)) {
            if (WITHOUT_SNAPSHOT.matcher(statement).lookingAt()) {
                if (NEEDS_TO_BE_FIRST.matcher(statement).find()) {
                    return true;
                }
            } else if (!statement.isBlank()) {
                return false;
            }
        }
        return true;
    }
}
