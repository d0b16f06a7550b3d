package dev.highlander.redis.internal;

import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.spi.Listen;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider;
import dev.highlander.spi.LockServices;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Provides Redis or Valkey at a URL that names a server, or its Sentinels. */
public final class RedisProvider implements LockServiceProvider {
    /** The least rights of an ACL user. Only replicas need {@code +wait}, and only another database than 0 needs {@code +select}. */
    public static final String RIGHTS =
            "~highlander:* &highlander:* +eval +evalsha +info +time +hget +hmget +hgetall +hlen"
                    + " +hset +hdel +del +publish +subscribe +wait +select";

    /** Called by the service loader. */
    public RedisProvider() {}

    @Override
    public String name() {
        return "redis";
    }

    @Override
    public boolean accepts(String url) {
        return Pattern.compile("(?i)(redis|valkey)s?(-sentinel)?:").matcher(url).lookingAt();
    }

    @Override
    public String example() {
        return "redis://host?servers=1";
    }

    @Override
    public Set<String> settings() {
        return Set.of(
                "servers",
                "user",
                "password",
                "password-file",
                "ca-file",
                "master",
                "sentinel-user",
                "sentinel-password",
                "stop-on-outage",
                "application",
                Listen.SETTING);
    }

    @Override
    public LockService configure(LockSettings settings, Context context) {
        return new RedisService(settings.namespace(), new RedisUrl(settings, null), context);
    }

    /** Connects a node. {@code tls} replaces the JVM's own settings of TLS. */
    public static Locks open(LockSettings settings, @Nullable SSLContext tls) {
        LockServices.of(Context.PLAIN).configure(new RedisProvider(), settings); // refuses unknown settings
        return new RedisService(settings.namespace(), new RedisUrl(settings, tls), Context.PLAIN).open(settings);
    }
}
