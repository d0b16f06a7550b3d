package dev.highlander.spring.internal.locks;

import dev.highlander.internal.settings.ServiceSwitch;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spi.LockServiceProvider;
import dev.highlander.spring.HighlanderProperties;
import dev.highlander.spring.HighlanderProperties.Cluster;
import dev.highlander.spring.HighlanderProperties.Cluster.Detection;
import dev.highlander.spring.HighlanderProperties.LockService;
import dev.highlander.spring.HighlanderProperties.Postgres;
import dev.highlander.spring.internal.DeclaredProperties;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Translates {@code highlander.url} and its short forms, such as {@code highlander.locks=cluster}, into {@link LockSettings}. It
 * opens nothing. It is not a record, so that {@code toString()} shows no secret.
 */
final class LockProperties {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}]+}");
    private static final Pattern CLUSTER_WITH_NAME = Pattern.compile("^[^:]*:/*[^/?]|[?&]name=");

    private final HighlanderProperties properties;
    private final @Nullable String url;
    private final String schema;
    private final @Nullable String application;
    private final DeclaredProperties declared;

    LockProperties(HighlanderProperties properties, Environment environment) {
        this.properties = properties;
        this.declared = new DeclaredProperties(environment);
        this.url = Optional.ofNullable(properties.url()).map(String::strip).orElse(null);
        this.schema = declared.text("highlander.jdbc.schema").orElse("");
        this.application = environment.getProperty("spring.application.name");
    }

    /** Whether the properties name a lock service, instead of defaulting to the application's database. */
    boolean chooseService() {
        return url != null
                || properties.locks() != null
                || properties.postgres().url() != null;
    }

    /**
     * Returns the URL of the lock service. Empty if {@link LockChoice} has to choose a database. An empty
     * {@code highlander.url} is refused: an instance that fell back to the application's database might not exclude the other
     * instances.
     */
    Optional<String> url() {
        if (url == null) {
            return Optional.ofNullable(properties.locks())
                    .filter(kind -> kind != LockService.POSTGRES && kind != LockService.JDBC)
                    .map(kind -> providerOf(kind) + ":");
        }
        if (url.isEmpty()) {
            throw LockProblems.emptyUrl();
        }
        if (PLACEHOLDER.matcher(url).find()) {
            throw LockProblems.placeholderInUrl();
        }
        if (StringUtils.hasText(properties.postgres().url())) {
            throw LockProblems.twoPlaces("highlander.postgres.url");
        }
        if (StringUtils.hasText(properties.postgres().dataSource())) {
            throw LockProblems.twoPlaces("highlander.postgres.data-source");
        }
        return Optional.of(url);
    }

    /** Whether {@code highlander.locks} stands for the {@link #url()}. */
    boolean isShortForm() {
        return url == null;
    }

    /** Names the property that gave the {@link #url()}, for messages. */
    String origin() {
        return url == null ? "highlander.locks=" + lowerCase(properties.locks()) : "highlander.url";
    }

    /** Names the properties that {@link #settings} reads for {@code provider}, for messages. */
    String namesFor(String provider) {
        String own = switch (provider) {
            case "cluster" -> "highlander.cluster.* or highlander.lease";
            case "file" -> "highlander.local.directory";
            case "jdbc" -> "highlander.jdbc.schema or highlander.lease";
            case "kubernetes" -> url == null ? "highlander.url" : "highlander.lease";
            case "redis" ->
                (url == null ? "spring.data.redis.*, " : "") + "highlander.redis.servers or highlander.lease";
            case "mongodb" ->
                url == null ? "Spring Boot's settings of MongoDB, or set highlander.url" : "highlander.lease";
            default -> "highlander.lease";
        };
        return url == null ? own : "highlander.url, or " + own;
    }

    /**
     * Returns the settings for the {@link #url()}, which {@code provider} has accepted. Properties of other lock services are
     * ignored.
     */
    LockSettings settings(LockServiceProvider provider) {
        LockService kind = properties.locks();
        if (kind != null && !providerOf(kind).equals(provider.name())) {
            throw LockProblems.otherKind(provider.name(), lowerCase(kind));
        }
        return settings(provider.name(), provider.settings(), url().orElseThrow());
    }

    /** Returns the settings for a database that the caller hands to a builder itself. Their URL names no database. */
    LockSettings ofDatabase(String provider) {
        return settings(provider, Set.of("application", "stop-on-outage"), provider + ":");
    }

    private LockSettings settings(String provider, Set<String> offered, String where) {
        LockSettings settings = LockSettings.of(where).namespace(namespace()).node(node());
        for (var setting : values(provider, offered, where).entrySet()) {
            Object value = setting.getValue();
            if (value != null && !value.equals(false)) {
                settings = settings.set(setting.getKey(), value.toString());
            }
        }
        // Lock files have no lease.
        return provider.equals("file") ? settings : lease().map(settings::lease).orElse(settings);
    }

    /**
     * Says which property gives which setting of {@code provider}. A property with its default value yields null or false, and is
     * left out, so that it does not contradict the URL.
     */
    private Map<String, @Nullable Object> values(String provider, Set<String> offered, String where) {
        Postgres postgres = properties.postgres();
        Cluster cluster = properties.cluster();
        Map<String, @Nullable Object> values = new HashMap<>();
        switch (provider) {
            case "postgres" -> {
                values.put("user", postgres.username());
                values.put("password", postgres.password());
                values.put("ledger", postgres.ledger());
                values.put("ledger-schema", text(postgres.ledgerSchema()));
                values.put("job-records", jobRecords().map(String::valueOf).orElse(null));
            }
            case "jdbc" -> {
                values.put("schema", text(schema));
                // The log-in of highlander.postgres is sent only to Postgres.
                if (where.startsWith("tables:jdbc:postgresql:")) {
                    values.put("user", text(postgres.username()));
                    values.put("password", secret(postgres.password()));
                }
            }
            case "cluster" -> {
                values.put("name", StringUtils.hasText(cluster.name()) ? cluster.name() : defaultName(where));
                values.put("peers", text(String.join(",", cluster.peers())));
                values.put("bind", text(cluster.bind()));
                values.put("secret", secret(cluster.secret()));
                values.put("quorum", cluster.quorum());
                values.put("insecure", cluster.insecure());
                values.put(
                        "detection", cluster.detection() == Detection.NORMAL ? null : lowerCase(cluster.detection()));
            }
            case "redis" ->
                values.put(
                        "servers",
                        declared.find("highlander.redis.servers", String.class).orElse(null));
            case "file" -> values.put("directory", text(properties.local().directory()));
            default -> {} // its settings are parameters of its URL
        }
        for (ServiceSwitch each : ServiceSwitch.values()) {
            if (each.appliesTo(provider, offered)) {
                values.put(each.setting(), isOn(each));
            }
        }
        if (offered.contains("application") && !where.matches(".*[?&]application=.*")) {
            values.put("application", text(application));
        }
        return values;
    }

    /** Returns {@code own} with all of {@code common} but its URL. */
    static LockSettings merge(LockSettings own, LockSettings common) {
        LockSettings settings = own;
        for (var value : common.values().entrySet()) {
            settings = settings.set(value.getKey(), value.getValue());
        }
        settings = common.node().map(settings::node).orElse(settings);
        return common.lease().map(settings::lease).orElse(settings).namespace(common.namespace());
    }

    private @Nullable String defaultName(String clusterUrl) {
        return CLUSTER_WITH_NAME.matcher(clusterUrl).find()
                ? null
                : Objects.requireNonNullElse(application, "highlander");
    }

    /** Empty by default, which differs from both true and false. */
    Optional<Boolean> jobRecords() {
        return declared.find("highlander.postgres.job-records", Boolean.class);
    }

    boolean isOn(ServiceSwitch setting) {
        return declared.isOn(setting.property());
    }

    private static @Nullable String text(@Nullable String value) {
        return StringUtils.hasText(value) ? value : null;
    }

    /** Keeps a blank value, because white space is significant in a secret. */
    private static @Nullable String secret(@Nullable String value) {
        return StringUtils.hasLength(value) ? value : null;
    }

    private static String providerOf(LockService kind) {
        return kind == LockService.LOCAL ? "file" : lowerCase(kind);
    }

    private static String lowerCase(@Nullable Enum<?> value) {
        return String.valueOf(value).toLowerCase(Locale.ROOT);
    }

    private Optional<Lease> lease() {
        return LockProblems.checked(
                "highlander.lease",
                () -> Optional.ofNullable(properties.lease()).map(Lease::of));
    }

    Namespace namespace() {
        return LockProblems.checked("highlander.namespace", () -> new Namespace(properties.namespace()));
    }

    Node node() {
        String name = properties.node();
        return name == null || name.isBlank()
                ? Node.here()
                : LockProblems.checked("highlander.node", () -> Node.named(name));
    }
}
