package dev.highlander.postgres.internal.url;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.postgres.internal.url.LibpqSettings.Setting;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import org.postgresql.PGProperty;

/**
 * Translates libpq's settings into the driver's, so that the driver gets to the same database with the same encryption.
 * Refuses what the driver can't do.
 */
final class LibpqToDriver {
    /** A bundle of all public authorities has about 1 MB. */
    private static final int LARGEST_TLS_FILE = 16 << 20;

    private static final Pattern PARAMETER_NAME = Pattern.compile("[A-Za-z][A-Za-z_]{0,40}");
    private static final Pattern NUMERIC_ADDRESS =
            Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}|[0-9A-Fa-f:.]*:[^,/]*");
    private static final Set<String> VERIFYING = Set.of("verify-ca", "verify-full");
    private static final List<PGProperty> PLACE =
            List.of(PGProperty.PG_HOST, PGProperty.PG_PORT, PGProperty.PG_DBNAME, PGProperty.SERVICE);

    /** Settings of pools and mappers that share DATABASE_URL. They say nothing about where the database is. */
    private static final Set<String> OF_OTHER_CLIENTS = Set.of(
            "schema",
            "pgbouncer",
            "connection_limit",
            "pool_timeout",
            "socket_timeout",
            "statement_cache_size",
            "single_use_connections",
            "pool",
            "max_connections",
            "checkout_timeout",
            "reaping_frequency",
            "idle_timeout",
            "prepared_statements",
            "statement_limit",
            "encoding",
            "min_messages",
            "schema_search_path",
            "search_path",
            "conn_max_age",
            "conn_health_checks",
            "disable_server_side_cursors",
            "uselibpqcompat",
            "binary_parameters",
            "default_query_exec_mode",
            "statement_cache_capacity",
            "description_cache_capacity",
            "pool_max_conns",
            "pool_min_conns",
            "pool_max_conn_lifetime",
            "pool_max_conn_idle_time",
            "pool_health_check_period",
            "prepared_statement_cache_size");

    /**
     * Settings that have the same values in the driver, under another name. These are texts, because the application chooses the
     * driver, and an older one lacks some constants of {@link PGProperty}.
     */
    private static final Map<String, String> SAME = Map.of(
            "user", "user",
            "password", "password",
            "application_name", "ApplicationName",
            "connect_timeout", "connectTimeout",
            "channel_binding", "channelBinding",
            "gssencmode", "gssEncMode",
            "gsslib", "gsslib",
            "krbsrvname", "kerberosServerName",
            "sslnegotiation", "sslNegotiation",
            "require_auth", "requireAuth");

    private final Map<String, String> given;
    private final LibpqSettings settings;
    private final Properties properties = new Properties();
    private final List<Problem> warnings = new ArrayList<>();

    private LibpqToDriver(Map<String, String> given, Map<String, String> environment) {
        this.given = given;
        this.settings = new LibpqSettings(given, environment);
    }

    /**
     * Finds the database.
     *
     * @param given the parameters of a connection string, by libpq's names or the driver's
     * @param environment the variables that complete them
     */
    static ParsedUrl translate(Map<String, String> given, Map<String, String> environment) {
        return new LibpqToDriver(withSslParameter(given), environment).translate();
    }

    /** The parameter {@code ssl} is not libpq's, but libpq takes {@code ssl=true} for {@code sslmode=require}. */
    private static Map<String, String> withSslParameter(Map<String, String> given) {
        Map<String, String> all = new LinkedHashMap<>();
        given.forEach((name, value) -> {
            if (name.equals("requiressl")) {
                all.put("sslmode", value.startsWith("1") ? "require" : "prefer");
            } else if (!name.equals("ssl")) {
                all.put(name, value);
            } else if (value.equals("true")) {
                all.put("sslmode", "require");
            } else if (!value.equals("false")) {
                throw new IllegalArgumentException("The database URL has the parameter ssl with a value other than true"
                        + " and false. Write the kind of encryption as sslmode, such as sslmode=require.");
            }
        });
        return all;
    }

    private ParsedUrl translate() {
        given.forEach(this::ofDriver);
        SAME.forEach(this::same);
        Setting keepAlives = settings.get("keepalives");
        if (keepAlives != null) {
            PGProperty.TCP_KEEP_ALIVE.set(properties, keepAlives.value().equals("1"));
        }
        options();
        serverType();
        replication();
        encryption();
        List<LibpqHost> hosts = LibpqHost.of(settings);
        if ("verify-full".equals(PGProperty.SSL_MODE.getOrNull(properties))) {
            hosts.forEach(LibpqHost::refuseOtherName);
        }
        return new ParsedUrl(
                ParsedUrl.jdbcUrl(hosts.stream().map(LibpqHost::address).toList(), settings.value("dbname")),
                properties,
                given.containsKey("password"),
                new PasswordFile(
                        settings.passwordFile(),
                        hosts.stream().map(LibpqHost::inPasswordFile).toList()),
                given.keySet().stream().filter(OF_OTHER_CLIENTS::contains).toList(),
                List.copyOf(warnings));
    }

    /**
     * Copies a setting to its driver property. Refuses it if this driver lacks the property, because the driver would ignore
     * it even if it protects the log-in.
     */
    private void same(String name, String ofDriver) {
        Setting setting = settings.get(name);
        if (setting == null || setting.value().isEmpty()) {
            return;
        }
        if (PGProperty.forName(ofDriver) == null) {
            throw new IllegalArgumentException(
                    setting.origin() + " has " + name
                            + ", which this version of the Postgres driver does not support. Use pgjdbc 42.7.11 or newer, or leave it out.");
        }
        properties.setProperty(ofDriver, setting.value());
    }

    /** Parameters that only the driver knows work in a URL of libpq's form, too. */
    private void ofDriver(String name, String value) {
        if (LibpqSettings.isKeyword(name) || OF_OTHER_CLIENTS.contains(name)) {
            return;
        }
        PGProperty property = PGProperty.forName(name);
        if (property != null && PLACE.contains(property)) {
            throw new IllegalArgumentException("The database URL has the parameter \"" + name
                    + "\", which only a JDBC URL can have. Write it as host, port or dbname.");
        }
        if (property == null) {
            // An unknown parameter is refused and not ignored, because it may be a misspelt sslmode.
            throw new IllegalArgumentException("The database URL has "
                    + (PARAMETER_NAME.matcher(name).matches() && !value.contains("@")
                            ? "the parameter \"" + name + "\", which"
                            : "a parameter that")
                    + " neither libpq nor the driver knows. Correct or remove it. Highlander's own settings, such as ledger, belong outside the URL. "
                    + LibpqParser.PERCENT_ENCODING_ADVICE);
        }
        property.set(properties, value);
    }

    /**
     * Options from outside the URL are meant for all programs on this machine. So any of them that the session sets itself
     * are dropped instead of refused.
     */
    private void options() {
        Setting options = settings.get("options");
        if (options != null) {
            String kept = options.origin().equals(LibpqSettings.URL)
                    ? options.value()
                    : DriverSettings.withoutOurs(options.value());
            if (!kept.isBlank()) {
                PGProperty.OPTIONS.set(properties, kept);
            }
        }
    }

    private void serverType() {
        Setting type = settings.get("target_session_attrs");
        if (type == null) {
            return;
        }
        switch (type.value()) {
            case "any" -> PGProperty.TARGET_SERVER_TYPE.set(properties, "any");
            case "read-write", "primary" -> PGProperty.TARGET_SERVER_TYPE.set(properties, "primary");
            default ->
                throw new IllegalArgumentException(
                        type.origin()
                                + " has a target_session_attrs that may lead to a read-only server, whose locks are not safe. Use read-write or primary.");
        }
    }

    private void replication() {
        if (!settings.value("replication").isEmpty()) {
            PGProperty.REPLICATION.set(properties, settings.value("replication"));
        }
    }

    /** The driver would read such a file for minutes, or until the heap is full. */
    private void refuseHuge(String name) {
        Setting file = settings.get(name);
        if (file != null && new File(file.value()).length() > LARGEST_TLS_FILE) {
            throw new IllegalArgumentException(file.origin() + " names the file " + file.value() + " as " + name
                    + ", which has more than " + LARGEST_TLS_FILE + " bytes. Name another file.");
        }
    }

    private void encryption() {
        if (!settings.value("sslmode").equals("disable")) {
            List.of("sslcert", "sslkey", "sslrootcert").forEach(this::refuseHuge);
        }
        String authorities = settings.value("sslrootcert");
        boolean ofSystem = authorities.equals("system");
        // A custom SSL factory gets the certificate's settings, and may use them.
        boolean dropsCertificate = ofSystem && PGProperty.SSL_FACTORY.getOrNull(properties) == null;
        ClientCertificate.set(settings, dropsCertificate, properties).ifPresent(warnings::add);
        String mode = mode(ofSystem);
        if (!authorities.isEmpty() && !ofSystem) {
            PGProperty.SSL_ROOT_CERT.set(properties, authorities);
        }
        if (mode.equals("require") || VERIFYING.contains(mode)) {
            Path file = authorities.isEmpty() ? settings.certificates("root.crt") : Path.of(authorities);
            if (!ofSystem && Files.exists(file)) {
                // With a root certificate, libpq verifies the server's certificate even for sslmode=require.
                mode = mode.equals("require") ? "verify-ca" : mode;
                PGProperty.SSL_ROOT_CERT.set(properties, file.toString());
            }
        }
        if (!mode.isEmpty()) {
            PGProperty.SSL_MODE.set(properties, mode);
        }
        if (VERIFYING.contains(mode)) {
            refuse("sslcrl", "asks for a list of revoked certificates");
            refuse("sslcrldir", "asks for a list of revoked certificates");
            Path revoked = settings.certificates("root.crl");
            if (!ofSystem && Files.exists(revoked)) {
                // This is only a warning, because the user has not named this file for Highlander.
                warnings.add(
                        new Problem(
                                "REVOCATIONS",
                                "The Java driver does not read " + revoked
                                        + ", so it accepts a server whose certificate is revoked there.",
                                "If a server's certificate is revoked, replace the certificate authority that signed it, and name the new authority as sslrootcert."));
            }
        }
        if (settings.value("sslcertmode").equals("require")) {
            refuse("sslcertmode", "asks for a server that demands a certificate");
        }
        if (settings.value("ssl_min_protocol_version").equals("TLSv1.3")) {
            refuse("ssl_min_protocol_version", "asks for TLS 1.3");
        }
    }

    /** Returns the sslmode, or an empty text if nothing sets it. */
    private String mode(boolean ofSystem) {
        Setting mode = settings.get("sslmode");
        if (ofSystem) {
            if (mode != null && !mode.value().equals("verify-full")) {
                throw new IllegalArgumentException(mode.origin()
                        + " has an sslmode that is too weak for sslrootcert=system. Use sslmode=verify-full.");
            }
            if (PGProperty.SSL_FACTORY.getOrNull(properties) == null) {
                PGProperty.SSL_FACTORY.set(properties, "org.postgresql.ssl.DefaultJavaSSLFactory");
            }
            return "verify-full";
        }
        if (mode == null) {
            return "";
        }
        if (mode.value().equals("no-verify")) { // node-postgres uses this mode for encryption without verification
            return "require";
        }
        UrlChecks.refuseUnknownMode(mode.origin(), mode.value());
        return mode.value();
    }

    private void refuse(String name, String what) {
        Setting setting = settings.get(name);
        if (setting != null && !setting.value().isEmpty()) {
            throw new IllegalArgumentException(
                    setting.origin() + " " + what + " (" + name + "), which the Java driver can't do. Leave it out.");
        }
    }

    static boolean isNumericAddress(String text) {
        return NUMERIC_ADDRESS.matcher(text).matches();
    }
}
