package dev.highlander.internal.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * The setting that names the server for Google's connectors of Cloud SQL and AlloyDB. They ignore the host of a JDBC URL, which is empty
 * or the same for all servers.
 */
public final class ConnectorInstance {
    private static final List<String> NAMES = List.of("cloudSqlInstance", "alloydbInstanceName");
    private static final Pattern PARAMETER = Pattern.compile("[?&](?:" + String.join("|", NAMES) + ")=([^&]+)");

    private ConnectorInstance() {}

    public static Optional<String> in(String jdbcUrl) {
        try {
            return PARAMETER
                    .matcher(jdbcUrl)
                    .results()
                    .reduce((_, later) -> later)
                    .map(found -> URLDecoder.decode(found.group(1), UTF_8));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Adds the instance from the properties that the driver gets {@code beside} the URL, unless the URL has one itself. */
    public static String addTo(String jdbcUrl, Properties beside) {
        for (String name : NAMES) {
            String instance = beside.getProperty(name);
            if (instance != null && in(jdbcUrl).isEmpty()) {
                return jdbcUrl + (jdbcUrl.contains("?") ? "&" : "?") + name + "=" + URLEncoder.encode(instance, UTF_8);
            }
        }
        return jdbcUrl;
    }
}
