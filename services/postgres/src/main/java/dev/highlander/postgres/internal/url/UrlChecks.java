package dev.highlander.postgres.internal.url;

import java.util.List;

/** The checks that all forms of a URL share. The argument {@code origin} is the subject of the error message. */
final class UrlChecks {
    private static final List<String> MODES =
            List.of("disable", "allow", "prefer", "require", "verify-ca", "verify-full");

    private UrlChecks() {}

    static void refuseUnknownMode(String origin, String mode) {
        if (!MODES.contains(mode)) {
            throw new IllegalArgumentException(
                    origin + " has an sslmode that does not exist. Use one of " + String.join(", ", MODES) + ".");
        }
    }

    static void refuseNoHost(String origin, String name) {
        if (name.startsWith("/") || name.startsWith("@")) {
            throw new IllegalArgumentException(origin + " names a Unix-domain socket, which the Java driver can't"
                    + " use. Give a host name, such as localhost.");
        }
        if (!name.chars().allMatch(c -> c > ' ' && "/?#@\\\"'<>[]".indexOf(c) < 0)
                || (name.indexOf(':') >= 0 && !LibpqToDriver.isNumericAddress(name))) {
            throw new IllegalArgumentException(origin + " has a host with a character that no host name has. "
                    + LibpqParser.PERCENT_ENCODING_ADVICE);
        }
    }

    static int port(String origin, String digits) {
        int port = digits.matches("[0-9]{1,5}") ? Integer.parseInt(digits) : -1;
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException(origin + " has a port that is not a number from 1 to 65535. "
                    + LibpqParser.PERCENT_ENCODING_ADVICE);
        }
        return port;
    }
}
