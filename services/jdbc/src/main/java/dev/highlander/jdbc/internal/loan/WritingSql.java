package dev.highlander.jdbc.internal.loan;

import java.util.regex.Pattern;

/** Recognizes SQL that changes rows, for a warning. A function or a procedure counts as a read, because its call does not tell. */
final class WritingSql {
    /** Spares most reads the other patterns. */
    private static final Pattern QUERY = Pattern.compile("(?i)\\s*+select\\b");

    private static final Pattern QUOTED_OR_COMMENT = Pattern.compile(
            "(?s)\\b[eE]'(?:[^'\\\\]++|\\\\.|'')*+'|'[^']*+'|\"[^\"]*+\"|(\\$\\w*+\\$).*?\\1|--[^\\n]*+|/\\*.*?\\*/");

    /** At the start of a statement, or else in or after a {@code WITH} clause, where a column may have such a name too. */
    private static final Pattern WRITE = Pattern.compile("(?i)(?:^|;)\\s*+(?:insert|update|delete|merge|truncate"
            + "|with\\b[^;]*?[()]\\s*+(?:(?:insert|merge)\\s++into|delete\\s++from|update\\b[^();]*?\\bset))\\b");

    private WritingSql() {}

    static boolean writes(String sql) {
        if (sql.indexOf(';') < 0 && QUERY.matcher(sql).lookingAt()) {
            return false;
        }
        return WRITE.matcher(QUOTED_OR_COMMENT.matcher(sql).replaceAll(" ")).find();
    }
}
