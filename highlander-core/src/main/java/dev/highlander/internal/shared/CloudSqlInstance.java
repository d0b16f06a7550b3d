package dev.highlander.internal.shared;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * The setting that names the server for the connector of Google Cloud SQL. That connector ignores the host of a JDBC URL, which is empty
 * or the same for all servers.
 */
public final class CloudSqlInstance {
    private static final String NAME = "cloudSqlInstance";
    private static final Pattern PARAMETER = Pattern.compile("[?&]" + NAME + "=([^&]+)");

    private CloudSqlInstance() {}

    public static Optional<String> in(String jdbcUrl) {
        try {
            return PARAMETER
                    .matcher(jdbcUrl)
                    .results()
                    .reduce((earlier, later) -> later)
                    .map(found -> URLDecoder.decode(found.group(1), UTF_8));
        } catch (IllegalArgumentException brokenEscape) {
            return Optional.empty();
        }
    }

    /** Adds the instance from the properties that the driver gets {@code beside} the URL, unless the URL has one itself. */
    public static String addTo(String jdbcUrl, Properties beside) {
        String instance = beside.getProperty(NAME);
        if (instance == null || in(jdbcUrl).isPresent()) {
            return jdbcUrl;
        }
        return jdbcUrl + (jdbcUrl.contains("?") ? "&" : "?") + NAME + "=" + URLEncoder.encode(instance, UTF_8);
    }
}
