package dev.highlander.redis.internal;

import dev.highlander.internal.shared.ComparingStore;
import dev.highlander.internal.shared.ReservingStore;
import dev.highlander.internal.shared.VolatileStore;
import dev.highlander.internal.shared.WriteProbe;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.OutputStore;
import dev.highlander.store.spi.Change;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.LinkedBlockingQueue;
import redis.clients.jedis.exceptions.JedisException;

/** Records in hashes of Redis. A view reads only what has changed, when a write has published a {@linkplain HeartbeatFeed hint}. */
final class RedisStore implements Store, ReservingStore, ComparingStore, VolatileStore, WriteProbe {
    /** A node has one life at a time. The reserve is for late writes of earlier ones. */
    private static final int REMEMBERED_LIVES = 64;
    /** A script blocks all clients of the server. A batch of this size takes a few milliseconds, and has about 130 kB. */
    private static final int BATCH_SIZE = 250;

    private final Primary primary;
    private final RedisUrl url;
    private final Time time;
    final Set<String> ownLives = new CopyOnWriteArraySet<>(); // the oldest first

    RedisStore(RedisUrl url, Duration limit, Time time) {
        this(url, ServerCount.ofNode(url), limit, time);
    }

    RedisStore(RedisUrl url, ServerCount servers, Duration limit, Time time) {
        this.primary = new Primary(url, servers, limit, time);
        this.url = url;
        this.time = time;
    }

    @Override
    public Optional<Item> create(String shelf, String name, Content content) {
        Optional<Item> created = only(primary.ask(shelf, "write", Reply.arguments(name, "", content)));
        created.map(Item::name).filter(HeartbeatFeed::isLife).ifPresent(this::rememberLife);
        return created;
    }

    private synchronized void rememberLife(String name) {
        ownLives.add(name);
        if (ownLives.size() > REMEMBERED_LIVES) {
            ownLives.remove(ownLives.iterator().next());
        }
    }

    @Override
    public Optional<Item> replace(String shelf, Item old, Content content) {
        String request = HeartbeatFeed.isPlainHeartbeat(old, content) ? "heartbeat" : "write";
        return only(primary.ask(shelf, request, Reply.arguments(old.name(), old.version(), content)));
    }

    @Override
    public void writeAll(List<Change> changes) {
        List<String> words = new ArrayList<>();
        for (Change change : changes) {
            String version = change.old().map(Item::version).orElse("");
            List<String> write = Reply.arguments(change.name(), version, change.content());
            words.add(Integer.toString(write.size()));
            words.addAll(write);
        }
        primary.ask(LOCKS, "batch", words);
    }

    @Override
    public int batchSize() {
        return BATCH_SIZE;
    }

    @Override
    public boolean delete(String shelf, Item old) {
        return primary.ask(shelf, "delete", List.of(old.name(), old.version())).is("written");
    }

    @Override
    public Optional<Item> read(String shelf, String name) {
        return only(primary.ask(shelf, "read", List.of(name)));
    }

    @Override
    public Optional<List<Item>> readAll(String shelf, Set<String> names) {
        return Optional.of(primary.ask(shelf, "read", List.copyOf(names)).items());
    }

    @Override
    public boolean isRestored(String shelf, String name) {
        return primary.ask(shelf, "restored", List.of(name)).is("restored");
    }

    private static Optional<Item> only(Reply reply) {
        return reply.items().stream().findFirst();
    }

    @Override
    public Set<String> unchanged(String shelf, Map<String, String> versions) {
        List<String> words = new ArrayList<>();
        versions.forEach((name, version) -> words.addAll(List.of(name, version)));
        return Set.copyOf(
                Link.texts(primary.ask(shelf, "compare", words).parts().get(1)));
    }

    @Override
    public List<Item> list(String shelf) {
        return primary.ask(shelf, "list", List.of()).items();
    }

    /** Returns when the connection for requests ends, because the next one may lead to another server than the hints come from. */
    @Override
    public void follow(Viewer viewer) throws InterruptedException {
        long deadline = primary.deadline();
        try (Link channel = primary.subscribe(deadline)) {
            BlockingQueue<String> news = new LinkedBlockingQueue<>();
            time.fork("highlander-redis-hints", () -> listen(channel, news));
            HeartbeatFeed heartbeats = new HeartbeatFeed(ownLives);
            List<String> position = List.of("", "0");
            do {
                Reply view = primary.ask(LOCKS, "view", position, deadline);
                List<Item> items = view.items();
                if (view.is("all")) {
                    heartbeats = new HeartbeatFeed(ownLives);
                    heartbeats.read(items, List.of());
                    viewer.all(items);
                } else {
                    List<String> deleted = Link.texts(view.parts().get(4));
                    heartbeats.read(items, deleted);
                    viewer.changed(items, deleted);
                }
                position = List.of(view.text(2), view.text(3));
                showHeartbeats(news, heartbeats, viewer);
                news.clear(); // the next read covers them
                deadline = primary.deadline();
            } while (!channel.closed.isDone());
        }
    }

    /** Returns at the first hint that needs a read. */
    private static void showHeartbeats(BlockingQueue<String> news, HeartbeatFeed heartbeats, Viewer viewer)
            throws InterruptedException {
        for (Optional<Item> life = heartbeats.apply(news.take());
                life.isPresent();
                life = heartbeats.apply(news.take())) {
            viewer.changed(List.of(life.get()), List.of());
        }
    }

    private static void listen(Link channel, BlockingQueue<String> news) {
        try (channel) {
            while (true) {
                news.add(channel.awaitMessage());
            }
        } catch (JedisException _) {
            // The next request reports the reason, if it lasts.
        } finally {
            news.add("");
        }
    }

    @Override
    public Optional<OutputStore> outputs(Namespace namespace) {
        return Optional.of(new RedisOutputs(primary, namespace));
    }

    @Override
    public Optional<Problem> warning() {
        return warnings().stream().findFirst();
    }

    @Override
    public List<Problem> warnings() {
        return primary.warnings();
    }

    @Override
    public boolean mayPass(Problem refusal) {
        return RedisProblems.PASSING.contains(refusal.code());
    }

    @Override
    public boolean keepsRecords() {
        return primary.keepsRecords();
    }

    @Override
    public long losses() {
        return primary.losses();
    }

    @Override
    public Optional<String> writeRefusal() {
        Reply reply = primary.ask(LOCKS, "probe", List.of());
        return reply.is("refused") ? Optional.of(new RedisProblems(url).writeRefusal(reply.text(1))) : Optional.empty();
    }

    @Override
    public String place() {
        return "redis " + url.database;
    }

    @Override
    public void close() {
        primary.close();
    }
}
