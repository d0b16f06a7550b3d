package dev.highlander.internal.settings;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** JDBC drivers that put their name in front of another driver's URL, as in {@code jdbc:p6spy:mysql://host/database}. */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a type can be hidden
public final class WrappingDrivers {
    private static final Pattern KNOWN = Pattern.compile("(?i)^jdbc:(?:(?:" + WrapperSchemes.ALL + "):(?=[a-z]))+");

    private static final Pattern ANY =
            Pattern.compile("(?i)jdbc:([a-z][a-z0-9-]{0,30}):(?:postgresql|mysql|mariadb|sqlserver|oracle|h2):");

    private WrappingDrivers() {}

    /** Returns the URL that the known wrappers in {@code url} pass on. Returns {@code url} itself if it has none. */
    public static String removedFrom(String url) {
        return KNOWN.matcher(url).replaceFirst("jdbc:");
    }

    /** Returns the name of an unknown driver in front of a database's URL. Such a driver may lead anywhere. */
    public static Optional<String> unknownIn(String url) {
        Matcher wrapper = ANY.matcher(removedFrom(url));
        return wrapper.lookingAt() ? Optional.of(wrapper.group(1)) : Optional.empty();
    }
}
