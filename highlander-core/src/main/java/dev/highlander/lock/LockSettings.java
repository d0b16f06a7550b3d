package dev.highlander.lock;

import dev.highlander.supervisor.CheckReturnValue;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The URL of a lock service, and how this process takes part in it. Immutable: methods that change a setting return a copy.
 *
 * <pre>{@code
 * Highlander.connect(LockSettings.of(url).namespace(new Namespace("billing")).set("ledger", "true"))
 * }</pre>
 */
public final class LockSettings {
    private final String url;
    private final Namespace namespace;
    private final @Nullable Node node;
    private final @Nullable Lease lease;
    private final Map<String, String> values;

    private LockSettings(
            String url, Namespace namespace, @Nullable Node node, @Nullable Lease lease, Map<String, String> values) {
        this.url = url;
        this.namespace = namespace;
        this.node = node;
        this.lease = lease;
        this.values = values;
    }

    /** Returns the default settings for the lock service at {@code url}. The URL is checked when it is used. */
    public static LockSettings of(String url) {
        Objects.requireNonNull(
                url,
                "The URL of the lock service is null. If it comes from an environment variable such as DATABASE_URL, set that"
                        + " variable, for example to postgres://user:password@db.example/app.");
        return new LockSettings(url.strip(), Namespace.DEFAULT, null, null, Map.of());
    }

    /** The URL. It may contain a password, so do not log it. */
    public String url() {
        return url;
    }

    public Namespace namespace() {
        return namespace;
    }

    /** Sets the namespace of the keys. The default is {@link Namespace#DEFAULT}. */
    @CheckReturnValue
    public LockSettings namespace(Namespace of) {
        return new LockSettings(url, Objects.requireNonNull(of, "of"), node, lease, values);
    }

    public Optional<Node> node() {
        return Optional.ofNullable(node);
    }

    /** Names this node. The default is {@link Node#here()}. */
    @CheckReturnValue
    public LockSettings node(Node name) {
        return new LockSettings(url, namespace, Objects.requireNonNull(name, "name"), lease, values);
    }

    public Optional<Lease> lease() {
        return Optional.ofNullable(lease);
    }

    /** Sets the lease. The lock service chooses the default. Lock files need no lease, and ignore it. */
    @CheckReturnValue
    public LockSettings lease(Lease length) {
        return new LockSettings(url, namespace, node, Objects.requireNonNull(length, "length"), values);
    }

    /** The values given to {@link #set}, by name. */
    public Map<String, String> values() {
        return values;
    }

    /**
     * Sets a value that is specific to this kind of lock service, such as {@code ledger} or {@code secret}. Connecting fails if the
     * lock service has no setting of that name.
     */
    @CheckReturnValue
    public LockSettings set(String name, String value) {
        Objects.requireNonNull(name, "name");
        Map<String, String> more = new TreeMap<>(values);
        more.put(name, Objects.requireNonNull(value, () -> "The value of the setting " + name + " is null."));
        return new LockSettings(url, namespace, node, lease, Map.copyOf(more));
    }

    /** Leaves out the URL and the values, which may be secret. */
    @Override
    public String toString() {
        return "LockSettings[namespace=" + namespace.name() + ", settings=" + values.keySet() + "]";
    }
}
