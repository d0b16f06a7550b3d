package dev.highlander.redis.internal;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.OutputStore;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import redis.clients.jedis.exceptions.JedisException;

/** Records in hashes of Redis. A view reads only what has changed, whenever a write has published a hint. */
final class RedisStore implements Store {
    private final Primary primary;
    private final Time time;

    RedisStore(RedisUrl url, Duration limit, Time time) {
        this.primary = new Primary(url, limit, time);
        this.time = time;
    }

    @Override
    public Optional<Item> create(String shelf, String name, Content content) {
        return only(primary.ask(shelf, "write", Reply.arguments(name, "", content)));
    }

    @Override
    public Optional<Item> replace(String shelf, Item old, Content content) {
        return only(primary.ask(shelf, "write", Reply.arguments(old.name(), old.version(), content)));
    }

    @Override
    public boolean delete(String shelf, Item old) {
        return primary.ask(shelf, "delete", List.of(old.name(), old.version())).is("written");
    }

    @Override
    public Optional<Item> read(String shelf, String name) {
        return only(primary.ask(shelf, "read", List.of(name)));
    }

    private static Optional<Item> only(Reply reply) {
        return reply.items().stream().findFirst();
    }

    @Override
    public List<Item> list(String shelf) {
        return primary.ask(shelf, "list", List.of()).items();
    }

    /** Returns when the connection for requests ends, because the next one may lead to another server than the hints come from. */
    @Override
    public void follow(Viewer viewer) throws InterruptedException {
        long deadline = primary.deadline();
        try (Link hints = primary.subscribe(deadline)) {
            Semaphore news = new Semaphore(0);
            time.fork("highlander-redis-hints", () -> listen(hints, news));
            List<String> position = List.of("", "0");
            while (true) {
                Reply view = primary.ask(LOCKS, "view", position, deadline);
                if (view.is("all")) {
                    viewer.all(view.items());
                } else {
                    viewer.changed(view.items(), Link.texts(view.parts().get(4)));
                }
                position = List.of(view.text(2), view.text(3));
                news.acquire();
                news.drainPermits();
                if (hints.closed.isDone()) {
                    return;
                }
                deadline = primary.deadline();
            }
        }
    }

    private static void listen(Link hints, Semaphore news) {
        try (hints) {
            while (true) {
                hints.awaitMessage();
                news.release();
            }
        } catch (JedisException ended) {
            // The next request reports the reason, if it lasts.
        } finally {
            news.release();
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
    public void close() {
        primary.close();
    }
}
