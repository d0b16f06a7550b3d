package dev.highlander.postgres.internal.text;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.PGConnection;

/**
 * Encodes users' texts, such as keys and node names, in a form that any database accepts. A database that is not in UTF-8
 * refuses a statement with a character that its encoding lacks, and that would end the session. For such a database,
 * characters beyond ASCII are written like <code>&#92;u0142</code>.
 *
 * @param plain whether the database takes any text as it is
 */
public record DatabaseEncoding(boolean plain) {
    /** The encoding of sessions' names. The server keeps them in ASCII, whatever the encoding of the database. */
    private static final DatabaseEncoding ASCII = new DatabaseEncoding(false);

    /** The server truncates longer names. */
    private static final int MAX_SESSION_NAME_LENGTH = 63;

    private static final String GAP = "..";

    /** Each half of a shortened name has 30 characters, less what an escape that did not fit leaves unused. */
    private static final Pattern WITH_GAP = Pattern.compile(".{19,30}" + Pattern.quote(GAP) + ".{19,30}");

    private static final Pattern ESCAPED = Pattern.compile("\\\\u([0-9a-f]{4})");

    public static DatabaseEncoding of(Connection connection) throws SQLException {
        String encoding = connection.unwrap(PGConnection.class).getParameterStatus("server_encoding");
        return new DatabaseEncoding("UTF8".equals(encoding));
    }

    /**
     * Writes a node's name as the name of its session. A long one loses its middle, because the names of similar nodes often
     * differ at the end.
     */
    public static String ofSession(String node) {
        String whole = ASCII.write(node);
        if (whole.length() <= MAX_SESSION_NAME_LENGTH) {
            return whole;
        }
        int half = (MAX_SESSION_NAME_LENGTH - GAP.length()) / 2;
        int[] characters = node.codePoints().toArray();
        String begin = "";
        String end = "";
        for (int i = 0; begin.length() + written(characters[i]).length() <= half; i++) {
            begin += written(characters[i]);
        }
        for (int i = characters.length - 1;
                end.length() + written(characters[i]).length() <= half;
                i--) {
            end = written(characters[i]) + end;
        }
        return begin + GAP + end;
    }

    private static String written(int character) {
        return ASCII.write(Character.toString(character));
    }

    /** Decodes the node's name from the name of its session. */
    public static String nodeOf(String session) {
        return ASCII.read(session);
    }

    /**
     * Whether the name of a session may lack a part of the node's name. The server cuts off the end of a name that its client has not
     * shortened.
     */
    public static boolean mayBeShortened(String session) {
        return WITH_GAP.matcher(session).matches()
                || (session.length() == MAX_SESSION_NAME_LENGTH && session.contains("\\"));
    }

    /** Whether {@code session} is the name that some version gives to a session of {@code node}. */
    public static boolean isSessionOf(String session, String node) {
        return session.equals(ofSession(node))
                || (session.length() == MAX_SESSION_NAME_LENGTH
                        && ASCII.write(node).startsWith(session));
    }

    public String write(String text) {
        if (plain) {
            return text;
        }
        StringBuilder written = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each == '\\' || each > '~') {
                written.append(String.format("\\u%04x", (int) each));
            } else {
                written.append(each);
            }
        }
        return written.toString();
    }

    /** Reads what {@link #write} writes. */
    public String read(String written) {
        if (plain) {
            return written;
        }
        return ESCAPED.matcher(written)
                .replaceAll(found ->
                        Matcher.quoteReplacement(Character.toString((char) Integer.parseInt(found.group(1), 16))));
    }
}
