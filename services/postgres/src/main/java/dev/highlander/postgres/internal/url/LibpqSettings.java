package dev.highlander.postgres.internal.url;

import dev.highlander.internal.settings.TextFile;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a connection as libpq finds them: the connection string first, then the service file, then the
 * environment.
 */
final class LibpqSettings {
    /** The origin of settings from the connection string itself. */
    static final String URL = "The database URL";

    private static final boolean WINDOWS = File.separatorChar == '\\';

    /**
     * Each keyword of libpq, with its environment variable. A keyword without one comes only from the connection string or
     * the service file.
     */
    private static final Map<String, String> VARIABLES = Map.ofEntries(
            Map.entry("user", "PGUSER"),
            Map.entry("password", "PGPASSWORD"),
            Map.entry("passfile", "PGPASSFILE"),
            Map.entry("channel_binding", "PGCHANNELBINDING"),
            Map.entry("connect_timeout", "PGCONNECT_TIMEOUT"),
            Map.entry("dbname", "PGDATABASE"),
            Map.entry("host", "PGHOST"),
            Map.entry("hostaddr", "PGHOSTADDR"),
            Map.entry("port", "PGPORT"),
            Map.entry("client_encoding", "PGCLIENTENCODING"),
            Map.entry("options", "PGOPTIONS"),
            Map.entry("application_name", "PGAPPNAME"),
            Map.entry("fallback_application_name", ""),
            Map.entry("keepalives", ""),
            Map.entry("keepalives_idle", ""),
            Map.entry("keepalives_interval", ""),
            Map.entry("keepalives_count", ""),
            Map.entry("tcp_user_timeout", ""),
            Map.entry("sslmode", "PGSSLMODE"),
            Map.entry("sslnegotiation", "PGSSLNEGOTIATION"),
            Map.entry("sslcompression", "PGSSLCOMPRESSION"),
            Map.entry("sslcert", "PGSSLCERT"),
            Map.entry("sslkey", "PGSSLKEY"),
            Map.entry("sslcertmode", "PGSSLCERTMODE"),
            Map.entry("sslpassword", ""),
            Map.entry("sslrootcert", "PGSSLROOTCERT"),
            Map.entry("sslcrl", "PGSSLCRL"),
            Map.entry("sslcrldir", "PGSSLCRLDIR"),
            Map.entry("sslsni", "PGSSLSNI"),
            Map.entry("requirepeer", "PGREQUIREPEER"),
            Map.entry("require_auth", "PGREQUIREAUTH"),
            Map.entry("ssl_min_protocol_version", "PGSSLMINPROTOCOLVERSION"),
            Map.entry("ssl_max_protocol_version", "PGSSLMAXPROTOCOLVERSION"),
            Map.entry("min_protocol_version", "PGMINPROTOCOLVERSION"),
            Map.entry("max_protocol_version", "PGMAXPROTOCOLVERSION"),
            Map.entry("gssencmode", "PGGSSENCMODE"),
            Map.entry("krbsrvname", "PGKRBSRVNAME"),
            Map.entry("gsslib", "PGGSSLIB"),
            Map.entry("gssdelegation", "PGGSSDELEGATION"),
            Map.entry("replication", ""),
            Map.entry("target_session_attrs", "PGTARGETSESSIONATTRS"),
            Map.entry("load_balance_hosts", "PGLOADBALANCEHOSTS"));

    private final Map<String, String> environment;
    private final Map<String, Setting> settings = new HashMap<>();

    /**
     * A value and its origin.
     *
     * @param value may be empty, which is a value as well
     * @param origin where the value comes from, worded as the subject of an error message, such as {@code PGHOST}
     */
    record Setting(String value, String origin) {}

    LibpqSettings(Map<String, String> given, Map<String, String> environment) {
        this.environment = environment;
        given.forEach((name, value) -> settings.put(name, new Setting(value, URL)));
        addService();
        VARIABLES.forEach((name, variable) -> {
            String value = environment.get(variable);
            if (value != null) {
                settings.putIfAbsent(name, new Setting(value, variable));
            }
        });
        if (environment.getOrDefault("PGREQUIRESSL", "").startsWith("1")) {
            settings.putIfAbsent("sslmode", new Setting("require", "PGREQUIRESSL"));
        }
    }

    static boolean isKeyword(String name) {
        return VARIABLES.containsKey(name) || name.equals("service") || name.equals("servicefile");
    }

    /** Returns null if nothing sets {@code name}. */
    @Nullable
    Setting get(String name) {
        return settings.get(name);
    }

    /** Returns an empty text if nothing sets {@code name}. */
    String value(String name) {
        Setting setting = settings.get(name);
        return setting == null ? "" : setting.value();
    }

    /** The directory where libpq looks for the user's files. In a container, often only HOME names the user's home directory. */
    private Path home() {
        String named = environment.getOrDefault(WINDOWS ? "APPDATA" : "HOME", "");
        Path home = Path.of(named.isEmpty() ? System.getProperty("user.home") : named);
        return WINDOWS ? home.resolve("postgresql") : home;
    }

    /** The file of certificates that libpq reads unless another is named; it need not exist. */
    Path certificates(String name) {
        return (WINDOWS ? home() : home().resolve(".postgresql")).resolve(name);
    }

    Path passwordFile() {
        String named = value("passfile");
        return named.isEmpty() ? home().resolve(WINDOWS ? "pgpass.conf" : ".pgpass") : Path.of(named);
    }

    private void addService() {
        Setting given = settings.remove("service");
        Setting file = settings.remove("servicefile");
        String service = given == null ? environment.get("PGSERVICE") : given.value();
        if (service == null) {
            return;
        }
        String named = file == null ? environment.get("PGSERVICEFILE") : file.value();
        Path own = named == null ? home().resolve(".pg_service.conf") : Path.of(named);
        if ((named != null || Files.exists(own)) && addService(service, own)) {
            return;
        }
        // The system-wide directory is compiled into libpq. Only Debian's is known here.
        Path shared = Path.of(environment.getOrDefault("PGSYSCONFDIR", "/etc/postgresql-common"), "pg_service.conf");
        if (!Files.exists(shared) || !addService(service, shared)) {
            throw new IllegalArgumentException((given == null ? "PGSERVICE" : URL) + " names the service \"" + service
                    + "\", which is in neither " + own + " nor " + shared
                    + ". Name the file that has it in PGSERVICEFILE.");
        }
    }

    /** Adds the settings of the first section of that name; false if there is none. */
    private boolean addService(String service, Path file) {
        List<String> lines = TextFile.read(
                        file,
                        PasswordFile.MAX_BYTES,
                        why -> new IllegalArgumentException("The service file " + file + " can't be read: " + why
                                + ". Correct it, or name another in PGSERVICEFILE."))
                .lines()
                .toList();
        boolean found = false;
        for (String each : lines) {
            String line = each.strip();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            if (line.startsWith("[")) {
                if (found) {
                    return true;
                }
                found = line.startsWith(service + "]", 1);
            } else if (found) {
                int equals = line.indexOf('=');
                String name = equals < 0 ? "" : line.substring(0, equals);
                if (!VARIABLES.containsKey(name)) {
                    throw new IllegalArgumentException("The service \"" + service + "\" in " + file
                            + " has a line that is not a setting of libpq. Correct the file.");
                }
                settings.putIfAbsent(name, new Setting(line.substring(equals + 1), "The service \"" + service + "\""));
            }
        }
        return found;
    }
}
