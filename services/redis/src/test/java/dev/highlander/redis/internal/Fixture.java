package dev.highlander.redis.internal;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.embedded.RedisServer;
import dev.highlander.embedded.SentinelGroup;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;
import dev.highlander.store.spi.Change;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreException;
import dev.highlander.store.spi.StoreService;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Starts real servers and their clients, and closes them in reverse order. It skips a test if the program is missing. */
final class Fixture implements AfterEachCallback {
    static final Lease LEASE = Lease.of(Duration.ofSeconds(16));
    static final Duration TIMEOUT = Duration.ofMinutes(3);
    /** The setting for a server that is used with {@link #nextDatabase}. */
    static final String MANY_DATABASES = "databases 256";

    private static final AtomicInteger DATABASE = new AtomicInteger();

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** Most writes make all nodes of its database read. So tests that share a server would overload it if they shared a database. */
    static int nextDatabase() {
        return DATABASE.getAndIncrement();
    }

    static RedisService service(LockSettings settings) {
        return (RedisService) LockServices.of(Context.PLAIN).find(settings);
    }

    static RedisService service(String url) {
        return service(LockSettings.of(url));
    }

    static Locks open(String url, String node, Namespace namespace) {
        return service(LockSettings.of(url).namespace(namespace)).open(Node.named(node), LEASE);
    }

    /** The contract sends many requests only once, so none may time out while a busy machine stalls a server. */
    static Locks openForContract(String url, String node, Namespace namespace) {
        RedisService service = service(url);
        return new StoreService(namespace) {
            @Override
            protected Store store(Duration limit) {
                return service.store(TIMEOUT);
            }

            @Override
            public Guarantee guarantee(Lease lease) {
                return service.guarantee(lease);
            }
        }.open(Node.named(node), LEASE);
    }

    static Content content(String text) {
        return new Content("node", 1, 2, 3, Map.of("text", text));
    }

    static Change creation(String name) {
        return new Change(name, Optional.empty(), content(name));
    }

    static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "Nothing came in time.");
    }

    static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(TIMEOUT).until(condition);
    }

    /** How many scripts the server has run. */
    static long scripts(RedisServer server) {
        return Long.parseLong(server.info("cmdstat_evalsha").replaceFirst("calls=(\\d+),.*", "$1"));
    }

    /** Returns the failure of a request. */
    static StoreException failure(ThrowingCallable request) {
        return assertThatExceptionOfType(StoreException.class)
                .isThrownBy(request)
                .actual();
    }

    <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    RedisServer server(String... settings) {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        return closing(RedisServer.start(settings));
    }

    SentinelGroup group() {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        return closing(SentinelGroup.start());
    }

    SentinelGroup steadyGroup(String... settings) {
        assumeTrue(RedisServer.isInstalled(), RedisServer.missing());
        return closing(SentinelGroup.startSteady(settings));
    }

    Store store(String url) {
        return closing(service(url).store(Duration.ofSeconds(20)));
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        close();
    }

    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }
}
