package dev.highlander.jdbc;

import dev.highlander.internal.settings.PercentEscapes;
import dev.highlander.internal.settings.PlaceCheck;
import dev.highlander.internal.settings.WrappingDrivers;
import dev.highlander.lock.Namespace;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The parameter {@code namespace} of a JDBC URL. A few drivers have it, and for all others it can only be meant for Highlander. */
final class NamespaceParameter {
    private static final Pattern PARAMETER = Pattern.compile("[?&;]namespace=([^&;]*)");

    private NamespaceParameter() {}

    /** @throws IllegalArgumentException if the driver would ignore the parameter, and it does not name {@code ofNode} */
    static void check(String url, Namespace ofNode) {
        Matcher parameter = PARAMETER.matcher(url);
        if (parameter.find() && isUnknownToDriver(WrappingDrivers.removedFrom(url))) {
            PlaceCheck.ignoredNamespace(PercentEscapes.decode(parameter.group(1), "The URL"), ofNode);
        }
    }

    /** False if the driver does not list its parameters, because the user may be unable to connect without this one. */
    private static boolean isUnknownToDriver(String url) {
        try {
            DriverPropertyInfo[] known = DriverManager.getDriver(url).getPropertyInfo(url, new Properties());
            return known != null
                    && known.length > 0
                    && Stream.of(known).noneMatch(each -> "namespace".equalsIgnoreCase(each.name));
        } catch (SQLException _) {
            return false;
        }
    }
}
