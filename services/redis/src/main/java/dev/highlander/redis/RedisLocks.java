package dev.highlander.redis;

import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.redis.internal.RedisOutputs;
import dev.highlander.redis.internal.RedisProvider;
import java.util.Objects;
import javax.net.ssl.SSLContext;

/**
 * Opens locks in Redis or Valkey. Most programs need only {@code Highlander.connect("redis://host?servers=1")}.
 *
 * <p>A URL names a server, as {@code redis://user:password@host:6379/0?servers=1}, or its Sentinels, as
 * {@code redis-sentinel://a,b,c?master=mymaster&servers=3}. With {@code rediss} it uses TLS. {@code servers} counts the primary and all
 * its replicas. Without it, Sentinels are refused, and so is a server that has a replica when the node first connects.
 */
public final class RedisLocks {
    private RedisLocks() {}

    /**
     * Connects a node. Returns at once, even if the server is unreachable. You must close the locks.
     *
     * @throws IllegalArgumentException if the URL or a setting is wrong
     */
    public static Locks connect(LockSettings settings) {
        return RedisProvider.open(settings, null);
    }

    /**
     * Connects a node with your own TLS settings, such as a client certificate. The server's certificate must still name its host.
     *
     * @throws IllegalArgumentException if the URL or a setting is wrong, the URL does not ask for TLS, or {@code ca-file} is set
     */
    public static Locks connect(LockSettings settings, SSLContext tls) {
        return RedisProvider.open(settings, Objects.requireNonNull(tls, "tls"));
    }

    /** The least rights of an ACL user, as {@code ACL SETUSER} takes them. */
    public static String rights() {
        return RedisProvider.RIGHTS;
    }

    /** The further rights that an agent needs to store the output of its jobs. */
    public static String outputRights() {
        return RedisOutputs.WRITER;
    }
}
