package dev.highlander.spring.internal.locks;

import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spring.HighlanderProperties;
import dev.highlander.spring.HighlanderProperties.Cluster;
import dev.highlander.spring.HighlanderProperties.LockService;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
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
    private final @Nullable String schema;
    private final @Nullable String application;

    /**
     * The last three parameters are the values of {@code highlander.url}, {@code highlander.jdbc.schema} and
     * {@code spring.application.name}.
     */
    LockProperties(
            HighlanderProperties properties,
            @Nullable String url,
            @Nullable String schema,
            @Nullable String application) {
        this.properties = properties;
        this.url = url == null ? null : url.strip();
        this.schema = schema;
        this.application = application;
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
            default -> "highlander.lease";
        };
        return url == null ? own : "highlander.url, or " + own;
    }

    /**
     * Returns the settings for the {@link #url()}, which {@code provider} has accepted. Properties of other lock services are
     * ignored.
     */
    LockSettings settings(String provider) {
        LockService kind = properties.locks();
        if (kind != null && !providerOf(kind).equals(provider)) {
            throw LockProblems.otherKind(provider, lowerCase(kind));
        }
        LockSettings settings =
                LockSettings.of(url().orElseThrow()).namespace(namespace()).node(node());
        if (provider.equals("file")) { // lock files have no lease
            return with(settings, "directory", properties.local().directory());
        }
        settings = lease().map(settings::lease).orElse(settings);
        return switch (provider) {
            case "cluster" -> withCluster(settings);
            case "jdbc" -> withTables(settings);
            default -> settings;
        };
    }

    /** Leaves out properties with their default value, so that they do not contradict the URL. */
    private LockSettings withCluster(LockSettings common) {
        Cluster cluster = properties.cluster();
        LockSettings settings = common;
        if (!CLUSTER_WITH_NAME.matcher(common.url()).find()) {
            settings = settings.set("name", application == null ? "highlander" : application);
        }
        settings = with(settings, "name", cluster.name());
        settings = with(settings, "peers", String.join(",", cluster.peers()));
        settings = with(settings, "bind", cluster.bind());
        settings = withSecret(settings, "secret", cluster.secret());
        settings = with(settings, "quorum", cluster.quorum());
        settings = cluster.insecure() ? settings.set("insecure", "true") : settings;
        return cluster.detection() == Cluster.Detection.NORMAL
                ? settings
                : settings.set("detection", lowerCase(cluster.detection()));
    }

    /** The log-in of {@code highlander.postgres} is sent only to Postgres. */
    private LockSettings withTables(LockSettings common) {
        LockSettings settings = with(common, "schema", schema().orElse(null));
        if (!common.url().startsWith("tables:jdbc:postgresql:")) {
            return settings;
        }
        settings = with(settings, "user", properties.postgres().username());
        return withSecret(settings, "password", properties.postgres().password());
    }

    private static LockSettings with(LockSettings settings, String name, @Nullable Object value) {
        return value == null || value.toString().isBlank() ? settings : settings.set(name, value.toString());
    }

    /** Keeps a blank value, because white space is significant in a secret. */
    private static LockSettings withSecret(LockSettings settings, String name, @Nullable String value) {
        return value == null || value.isEmpty() ? settings : settings.set(name, value);
    }

    private static String providerOf(LockService kind) {
        return kind == LockService.LOCAL ? "file" : lowerCase(kind);
    }

    private static String lowerCase(@Nullable Enum<?> value) {
        return String.valueOf(value).toLowerCase(Locale.ROOT);
    }

    Optional<String> schema() {
        return Optional.ofNullable(schema).map(String::strip).filter(name -> !name.isEmpty());
    }

    @Nullable
    String application() {
        return application;
    }

    Optional<Lease> lease() {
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
