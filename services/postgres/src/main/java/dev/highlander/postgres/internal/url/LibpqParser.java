package dev.highlander.postgres.internal.url;

import dev.highlander.internal.settings.PercentEscapes;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * Splits a connection string into parameters by libpq's rules: a URL, or {@code name=value} pairs.
 *
 * <p>Text in a URL that is not well-formed may be part of a password with an unescaped {@code /}, {@code ?}, {@code :} or
 * {@code @}. Messages therefore quote only text that can't be part of one.
 */
final class LibpqParser {
    static final String PERCENT_ENCODING_ADVICE =
            "If the user or the password has one of / ? : @ # %, write it percent-encoded, as in %2F for /.";

    private static final Pattern PAIRS = Pattern.compile("\\s*[a-z_]+\\s*=.*", Pattern.DOTALL);

    private final Map<String, String> parameters = new LinkedHashMap<>();

    private LibpqParser() {}

    /** Whether {@code text} begins like {@code host=db.example dbname=app}. */
    static boolean isPairs(String text) {
        return PAIRS.matcher(text).matches();
    }

    /** Reads {@code name=value} pairs between blanks. A value may be in single quotes; a backslash escapes. */
    static Map<String, String> ofPairs(String text) {
        Map<String, String> pairs = new LinkedHashMap<>();
        int at = skipBlanks(text, 0);
        while (at < text.length()) {
            int equals = text.indexOf('=', at);
            String name = equals < 0 ? "" : text.substring(at, equals).strip();
            if (name.isEmpty() || name.chars().anyMatch(Character::isWhitespace)) {
                throw new IllegalArgumentException(
                        "The database URL has a part that is not of the form name=value. Put a"
                                + " value with blanks into single quotes.");
            }
            StringBuilder value = new StringBuilder();
            at = valueFrom(text, skipBlanks(text, equals + 1), value);
            pairs.put(name, value.toString());
            at = skipBlanks(text, at);
        }
        return pairs;
    }

    private static int skipBlanks(String text, int from) {
        int at = from;
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at;
    }

    /** Gives the position after the value. */
    private static int valueFrom(String text, int from, StringBuilder value) {
        boolean quoted = from < text.length() && text.charAt(from) == '\'';
        for (int at = quoted ? from + 1 : from; at < text.length(); at++) {
            char c = text.charAt(at);
            if (quoted ? c == '\'' : Character.isWhitespace(c)) {
                return at + 1;
            }
            if (c == '\\') {
                at++;
            }
            if (at < text.length()) {
                value.append(text.charAt(at));
            }
        }
        if (quoted) {
            throw new IllegalArgumentException("The database URL has a single quote that is never closed. Close it.");
        }
        return text.length();
    }

    /**
     * Reads a URL.
     *
     * @param afterScheme begins with {@code //}
     */
    static Map<String, String> ofUrl(String afterScheme) {
        LibpqParser text = new LibpqParser();
        text.url(afterScheme.substring(2));
        return text.parameters;
    }

    private void url(String rest) {
        int query = rest.indexOf('?');
        String server = query < 0 ? rest : rest.substring(0, query);
        int slash = server.indexOf('/');
        // libpq also looks for the @ after the question mark, and would read a different host from this URL.
        if (slash < 0 && query >= 0 && rest.substring(query).split("/", 2)[0].indexOf('@') >= 0) {
            throw new IllegalArgumentException("The database URL has an @ after the question mark. "
                    + PERCENT_ENCODING_ADVICE + " Write an @ in a parameter as %40.");
        }
        authority(slash < 0 ? server : server.substring(0, slash));
        String database = slash < 0 ? "" : server.substring(slash + 1);
        if (database.indexOf('@') >= 0) {
            throw new IllegalArgumentException("The database URL has an @ after the host. " + PERCENT_ENCODING_ADVICE);
        }
        put("dbname", database, "database");
        if (query >= 0) {
            query(rest.substring(query + 1));
        }
    }

    private void authority(String authority) {
        int at = authority.lastIndexOf('@');
        if (at >= 0) {
            String[] user = authority.substring(0, at).split(":", 2);
            put("user", user[0], "user");
            put("password", user.length < 2 ? "" : user[1], "password");
        }
        StringJoiner hosts = new StringJoiner(",");
        StringJoiner ports = new StringJoiner(",");
        for (String one : authority.substring(at + 1).split(",", -1)) {
            int end = endOfHost(one);
            boolean bracketed = one.startsWith("[");
            hosts.add(bracketed ? one.substring(1, end - 1) : one.substring(0, end));
            ports.add(one.substring(Math.min(one.length(), end + 1)));
        }
        put("host", hosts.toString(), "host");
        put("port", ports.toString(), "port");
    }

    /** Returns the position at which the host ends and its port may begin. */
    static int endOfHost(String address) {
        boolean bracketed = address.startsWith("[");
        int colon = address.indexOf(':', bracketed ? address.indexOf(']') + 1 : 0);
        int end = bracketed ? address.indexOf(']') + 1 : colon < 0 ? address.length() : colon;
        if (bracketed ? end == 0 || (end < address.length() && colon != end) : address.indexOf(':', end + 1) >= 0) {
            throw new IllegalArgumentException("The database URL has an IPv6 address that is not in brackets, or text"
                    + " right after them. Write it as in [::1]:5432. " + PERCENT_ENCODING_ADVICE);
        }
        return end;
    }

    private void query(String query) {
        Set<String> named = new HashSet<>();
        for (String pair : query.split("&", -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            int equals = pair.indexOf('=');
            if (equals <= 0) {
                throw new IllegalArgumentException(
                        "The database URL has a parameter that is not of the form name=value. "
                                + PERCENT_ENCODING_ADVICE);
            }
            String name = decode("parameter", pair.substring(0, equals));
            if (!named.add(name) && name.equals("host")) {
                // Of repeated parameters, libpq takes the last one and SQLAlchemy takes all.
                throw new IllegalArgumentException(
                        "The database URL has the parameter host more than once. Write all hosts"
                                + " in one, as in host=a,b.");
            }
            parameters.remove(name); // the map keeps the order of the values that count
            parameters.put(name, decode("parameter", pair.substring(equals + 1)));
        }
    }

    /** An empty part of a URL leaves the choice to the service file and the environment; an empty parameter does not. */
    private void put(String name, String encoded, String part) {
        if (!encoded.isEmpty()) {
            parameters.put(name, decode(part, encoded));
        }
    }

    private static String decode(String part, String encoded) {
        String subject = "The " + part + " in the database URL";
        String decoded = PercentEscapes.decode(encoded, subject);
        if (decoded.contains("\0")) {
            throw new IllegalArgumentException(subject + " has a NUL (%00). Remove it.");
        }
        if (decoded.contains("\uFFFD")) {
            throw new IllegalArgumentException(subject + " is not UTF-8 when percent-decoded. Encode it as UTF-8.");
        }
        return decoded;
    }
}
