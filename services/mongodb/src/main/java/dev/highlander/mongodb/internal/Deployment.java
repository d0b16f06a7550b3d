package dev.highlander.mongodb.internal;

import com.mongodb.MongoTimeoutException;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.connection.ClusterConnectionMode;
import com.mongodb.connection.ServerDescription;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.internal.thread.Untraced;
import dev.highlander.lock.Condition.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.Document;
import org.jspecify.annotations.Nullable;

/**
 * A standalone server or a replica set, with a client of its own. Requests run on threads of their own, because the driver
 * ignores an interrupt while it reads, and its timeout covers neither the name server nor a sequence of commands.
 */
final class Deployment implements AutoCloseable {
    /** A collection on an admitted server. {@code hello} is an answer of that server from before the request. */
    record Link(MongoClient client, MongoCollection<BsonDocument> collection, BsonDocument hello) {
        boolean isStandalone() {
            return !hello.containsKey("setName");
        }

        boolean hasRestarted() {
            return !process(hello).equals(process(greet(client)));
        }

        private static BsonValue process(BsonDocument hello) {
            return hello.getDocument("topologyVersion").getObjectId("processId");
        }
    }

    final MongoProblems problems;
    private final MongoUrl url;
    private final Duration limit;
    private final ExecutorService threads = Executors.newCachedThreadPool(Daemons.factory("highlander-mongodb"));
    private final ReentrantLock opening = new ReentrantLock();
    private volatile @Nullable MongoClient client;

    /** Forgotten after each failure, because the next request may reach another server. */
    private final Map<String, Link> links = new ConcurrentHashMap<>();

    private volatile Optional<Problem> warning = Optional.empty();

    Deployment(MongoUrl url, Duration limit) {
        this.url = url;
        this.limit = limit;
        this.problems = new MongoProblems(url);
    }

    /**
     * Returns within the limit, or at an interrupt, which it leaves set. The request goes on until the driver's timeout, so that a
     * slow connection still serves the next one.
     */
    <T> T ask(String collection, Function<Link, T> request) {
        FutureTask<T> answer = new FutureTask<>(() -> request.apply(link(collection)));
        try {
            threads.execute(Untraced.of(answer));
            return answer.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw problems.abandoned(e);
        } catch (RejectedExecutionException closed) {
            throw problems.abandoned(closed);
        } catch (ExecutionException | TimeoutException e) {
            links.clear();
            MongoClient open = client;
            throw problems.of(
                    Objects.requireNonNullElse(e.getCause(), e),
                    collection,
                    open == null ? List.of() : open.getClusterDescription().getServerDescriptions());
        }
    }

    private Link link(String collection) throws InterruptedException {
        Link link = links.get(collection);
        if (link == null) {
            MongoClient open = open();
            BsonDocument hello = greet(open);
            warning = problems.admit(
                    hello, open.getClusterDescription().getConnectionMode() == ClusterConnectionMode.MULTIPLE);
            // With "majority", a standalone server does not wait for its journal, even if the write asks for that.
            WriteConcern servers = hello.containsKey("setName") ? WriteConcern.MAJORITY : WriteConcern.W1;
            var documents = open.getDatabase(url.database).getCollection(collection, BsonDocument.class);
            link = new Link(open, documents.withWriteConcern(servers.withJournal(true)), hello);
            links.put(collection, link);
        }
        return link;
    }

    private static BsonDocument greet(MongoClient client) {
        return client.getDatabase("admin").runCommand(new Document("hello", 1), BsonDocument.class);
    }

    private MongoClient open() throws InterruptedException {
        if (!opening.tryLock(limit.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new MongoTimeoutException("An earlier request still waits for a DNS lookup.");
        }
        try {
            MongoClient open = client;
            if (threads.isShutdown()) {
                throw problems.abandoned(null);
            } else if (open == null) {
                open = MongoClients.create(url.clientSettings(limit));
                client = open;
            }
            return open;
        } finally {
            opening.unlock();
        }
    }

    /** The id of the primary's process, as the driver's monitor has last seen it. Empty if there is none. */
    String process() {
        MongoClient open = client;
        return Stream.ofNullable(open)
                .flatMap(each -> each.getClusterDescription().getServerDescriptions().stream())
                .filter(ServerDescription::isPrimary)
                .flatMap(server -> Stream.ofNullable(server.getTopologyVersion()))
                .map(version -> version.getProcessId().toHexString())
                .findAny()
                .orElse("");
    }

    Optional<Problem> warning() {
        return warning;
    }

    /** The driver ends its sessions on the server when it closes, so another thread waits for that. */
    @Override
    public void close() {
        threads.shutdownNow();
        Daemons.thread("highlander-mongodb-close", Untraced.of(this::closeClient))
                .start();
    }

    private void closeClient() {
        opening.lock();
        try {
            Optional.ofNullable(client).ifPresent(MongoClient::close);
        } finally {
            opening.unlock();
        }
    }
}
