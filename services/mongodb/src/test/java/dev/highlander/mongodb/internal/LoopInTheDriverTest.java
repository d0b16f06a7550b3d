package dev.highlander.mongodb.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.MongoIterable;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.MongoReplicaSet;
import dev.highlander.embedded.MongoServer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.data.mongodb.MongoTransactionManager;
import org.springframework.data.mongodb.core.MongoTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the manual's advice for loops that wait for a frozen primary when their keys are lost. A stuck loop would halt the JVM. */
@Tag("drills")
class LoopInTheDriverTest {
    private static final String ORDERS = "orders";

    @AutoClose
    private static MongoReplicaSet set;

    private final Set<Thread> waiting = ConcurrentHashMap.newKeySet();
    private final CountDownLatch frozen = new CountDownLatch(1);

    private enum Call {
        WRITE,
        CURSOR,
        CHANGE_STREAM,
        TRANSACTION,
        SPRING_WRITE,
        SPRING_TRANSACTION
    }

    @BeforeAll
    static void start() {
        Fixture.assumeInstalled();
        set = MongoReplicaSet.startSteady();
        orders(set.awaitWhole().client()).insertMany(List.of(new Document(), new Document(), new Document()));
    }

    @Test
    void timeouts_of_a_fifth_of_the_lease_end_each_loop_in_time() {
        assertThat(stuckLoops("&socketTimeoutMS=2000&connectTimeoutMS=2000", Thread::new, (term, client) -> {}))
                .isEmpty();
    }

    @Test
    void a_virtual_thread_needs_no_timeout() {
        assertThat(stuckLoops("", Thread.ofVirtual().factory(), (term, client) -> {}))
                .isEmpty();
    }

    @Test
    void neither_the_interrupt_nor_closing_the_client_ends_a_call_on_a_platform_thread() {
        assertThat(stuckLoops("", Thread::new, (term, client) -> term.onStop(reason -> client.close())))
                .containsExactlyInAnyOrder(Call.values());
    }

    private List<Call> stuckLoops(String options, ThreadFactory threads, BiConsumer<Term, MongoClient> prepare) {
        MongoServer primary = set.awaitWhole();
        Map<Call, State> afterTheStop = new ConcurrentHashMap<>();
        // With a shared client, some loops would only wait for its pool, which obeys an interrupt.
        Map<Call, MongoClient> clients = new EnumMap<>(Call.class);
        Stream.of(Call.values()).forEach(call -> clients.put(call, MongoClients.create(set.url() + options)));
        try (Highlander highlander = Highlander.connect(set.url())
                .whenStuck(WhenStuck.REPORT)
                .listener(step -> {
                    if (step.from() == State.STOPPING && frozen.getCount() == 0) {
                        afterTheStop.putIfAbsent(Call.valueOf(step.child()), step.to());
                    }
                })) {
            List<Singleton> loops = Stream.of(Call.values())
                    .map(call -> highlander.start(highlander
                            .task(call.name(), term -> {
                                prepare.accept(term, clients.get(call));
                                loop(call, clients.get(call));
                            })
                            .threads(threads)))
                    .toList();
            await().atMost(Fixture.TIMEOUT).until(() -> waiting.size() == loops.size());
            primary.freeze();
            try {
                frozen.countDown();
                await().atMost(Fixture.TIMEOUT).until(() -> afterTheStop.size() == loops.size());
            } finally {
                primary.resume();
            }
            await().atMost(Fixture.TIMEOUT).until(() -> loops.stream().noneMatch(loop -> loop.state() == State.STUCK));
        } finally {
            clients.values().forEach(MongoClient::close);
        }
        return Stream.of(Call.values())
                .filter(call -> afterTheStop.get(call) == State.STUCK)
                .toList();
    }

    private void loop(Call call, MongoClient client) {
        MongoTemplate template = new MongoTemplate(client, MongoServer.DATABASE);
        while (!Thread.interrupted()) {
            try {
                make(call, client, template);
            } catch (MongoException | DataAccessException e) {
                // The loop tries again, so that its stop meets a call.
            }
        }
    }

    private void make(Call call, MongoClient client, MongoTemplate template) {
        MongoCollection<Document> orders = orders(client);
        switch (call) {
            case WRITE -> aroundTheFreeze(() -> orders.insertOne(new Document()));
            case CURSOR -> read(orders.find().batchSize(2));
            case CHANGE_STREAM -> read(orders.watch());
            case TRANSACTION -> {
                try (ClientSession session = client.startSession()) {
                    session.withTransaction(() -> {
                        aroundTheFreeze(() -> orders.insertOne(session, new Document()));
                        return true;
                    });
                }
            }
            case SPRING_WRITE -> aroundTheFreeze(() -> template.insert(new Document(), ORDERS));
            case SPRING_TRANSACTION ->
                new TransactionTemplate(new MongoTransactionManager(template.getMongoDatabaseFactory()))
                        .executeWithoutResult(status -> make(Call.SPRING_WRITE, client, template));
        }
    }

    private static MongoCollection<Document> orders(MongoClient client) {
        return client.getDatabase(MongoServer.DATABASE).getCollection(ORDERS);
    }

    private void aroundTheFreeze(Runnable write) {
        write.run();
        awaitFreeze();
        write.run();
    }

    private void read(MongoIterable<?> results) {
        try (MongoCursor<?> cursor = results.cursor()) {
            awaitFreeze();
            cursor.forEachRemaining(result -> {});
        }
    }

    private void awaitFreeze() {
        waiting.add(Thread.currentThread());
        try {
            frozen.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            waiting.remove(Thread.currentThread());
        }
    }
}
