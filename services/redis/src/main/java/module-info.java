/** Highlander's lock service in Redis or Valkey. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("requires-automatic") // Jedis has a name, and no descriptor
module dev.highlander.redis {
    requires transitive dev.highlander.core;
    requires dev.highlander.store;
    requires redis.clients.jedis;
    requires static org.jspecify;

    exports dev.highlander.redis;

    provides dev.highlander.spi.LockServiceProvider with
            dev.highlander.redis.internal.RedisProvider;
}
