package dev.highlander.postgres.internal.url;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.Intervals;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;

/**
 * Compares the user's settings of the driver with the needs of the protocol. Contradictions are refused, not corrected.
 *
 * <p>The admission of each session checks the server's actual settings. This class finds errors before the first connection.
 */
public final class DriverSettings {
    /** Settings of the server in the driver's options: -c name=value, or --name=value. */
    private static final Pattern OPTION = Pattern.compile("(?:-c\\s*|--)([A-Za-z_.-]+)=((?:\\\\.|\\S)*)");

    private static final String READ_ONLY = "default_transaction_read_only";

    private final Properties given;
    private final int hosts;
    private final Lease lease;

    private DriverSettings(Properties given, int hosts, Lease lease) {
        this.given = given;
        this.hosts = hosts;
        this.lease = lease;
    }

    /**
     * Refuses settings that contradict the guarantee of {@code lease}.
     *
     * @throws IllegalArgumentException naming the setting, and the inequality that does not hold if there is one
     */
    public static void refuseContradictions(ParsedUrl url, Properties more, Lease lease) {
        Properties given = url.properties();
        given.putAll(more);
        DriverSettings settings = new DriverSettings(given, url.hosts(), lease);
        settings.refuseTimeouts();
        settings.refuseServers();
        settings.refuseOptions();
    }

    private void refuseTimeouts() {
        // Only validates the number. The timeout is for the application's statements; ours have their own limits.
        seconds(given, PGProperty.SOCKET_TIMEOUT);
        Duration login = seconds(given, PGProperty.LOGIN_TIMEOUT);
        Duration connect = min(seconds(given, PGProperty.CONNECT_TIMEOUT), Intervals.connectLimit(lease));
        if (hosts > 1 && !login.isZero() && login.compareTo(connect.multipliedBy(hosts)) < 0) {
            throw refused("loginTimeout " + Intervals.words(login) + " is too short for " + hosts
                    + " hosts with connectTimeout " + Intervals.words(connect)
                    + ": if the first hosts don't answer, no time is left to try the last one."
                    + " Raise or remove loginTimeout, or lower connectTimeout.");
        }
    }

    private void refuseServers() {
        String type = given(PGProperty.TARGET_SERVER_TYPE);
        if (type != null && type.toLowerCase(Locale.ROOT).matches("secondary|slave|prefersecondary|preferslave")) {
            throw refused("targetServerType=" + type
                    + " leads to a standby, whose locks do not exclude other nodes. Use primary.");
        }
        if (hosts > 1 && "any".equalsIgnoreCase(type)) {
            throw refused(
                    "targetServerType=any leads to whichever of the " + hosts
                            + " hosts answers first, and the locks of a standby do not exclude other nodes. Use primary, or leave it out.");
        }
        if ("true".equalsIgnoreCase(given(PGProperty.READ_ONLY))) {
            throw refused("readOnly=true makes a session that can't send notifications to other nodes. Remove it.");
        }
        String replication = given(PGProperty.REPLICATION);
        if (replication != null && !replication.equalsIgnoreCase("false")) {
            throw refused("replication=" + replication + " makes a session that can't have locks. Remove it.");
        }
    }

    private void refuseOptions() {
        String options = given(PGProperty.OPTIONS);
        if (options == null) {
            return;
        }
        Map<String, String> ours = ServerSettings.all(lease);
        Matcher each = OPTION.matcher(options);
        while (each.find()) {
            String name = each.group(1).replace('-', '_').toLowerCase(Locale.ROOT);
            String needed = ours.get(name);
            if (needed != null && !needed.equals(each.group(2))) {
                throw refused("options sets " + name + "=" + each.group(2) + ", which Highlander sets to " + needed
                        + " on its session, because the lease needs that. Remove it from options.");
            }
            if (name.equals(READ_ONLY) && !List.of("off", "false", "0", "no").contains(each.group(2))) {
                throw refused(
                        "options sets " + name + "=" + each.group(2)
                                + ", which makes a session that can't send notifications to other nodes. Remove it from options.");
            }
        }
    }

    /** Returns the options without the settings that each session makes for itself. */
    static String withoutOurs(String options) {
        Set<String> ours = ServerSettings.all(Lease.DEFAULT).keySet();
        return OPTION.matcher(options)
                .replaceAll(each -> {
                    String name = each.group(1).replace('-', '_').toLowerCase(Locale.ROOT);
                    return ours.contains(name) || name.equals(READ_ONLY) ? "" : Matcher.quoteReplacement(each.group());
                })
                .strip();
    }

    private static Duration min(Duration given, Duration limit) {
        return given.isZero() || given.compareTo(limit) > 0 ? limit : given;
    }

    private @Nullable String given(PGProperty property) {
        return property.getOrNull(given);
    }

    /** Reads a timeout of the driver, which is given in seconds. Zero means no limit. */
    private static Duration seconds(Properties properties, PGProperty property) {
        String text = property.getOrNull(properties);
        if (text == null) {
            return Duration.ZERO;
        }
        try {
            return Duration.ofSeconds(Math.max(0, (long) Double.parseDouble(text.strip())));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "The connection's " + property.getName() + " is not a number. Give it in seconds.", e);
        }
    }

    /**
     * Sets the limits of an attempt to connect. They are in whole seconds, because the driver has no smaller ones.
     * Shorter limits of the user stay.
     *
     * @param limit for one host
     */
    public static void limit(Properties properties, Duration limit, int hosts) {
        PGProperty.CONNECT_TIMEOUT.set(properties, text(min(seconds(properties, PGProperty.CONNECT_TIMEOUT), limit)));
        PGProperty.SOCKET_TIMEOUT.set(properties, text(limit));
        // This limit covers all hosts. Each may take its limit twice: for its connection and for its answer.
        Duration all = limit.multipliedBy(2L * hosts);
        PGProperty.LOGIN_TIMEOUT.set(properties, text(min(seconds(properties, PGProperty.LOGIN_TIMEOUT), all)));
    }

    private static String text(Duration seconds) {
        return Long.toString(seconds.toSeconds());
    }

    private static IllegalArgumentException refused(String what) {
        return new IllegalArgumentException("The settings of the connection are unsafe for Highlander. " + what);
    }
}
