package dev.highlander.mongodb.internal;

import static dev.highlander.mongodb.internal.Fixture.CONTENT;
import static dev.highlander.mongodb.internal.Fixture.TIMEOUT;
import static dev.highlander.mongodb.internal.Fixture.failure;
import static dev.highlander.store.spi.Store.LOCKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoCollection;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.MongoReplicaSet;
import dev.highlander.embedded.MongoServer;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A primary that is cut off from its replicas still takes writes, which it rolls back later. Here it never notices its successor. */
@Tag("drills")
class DeposedPrimaryTest {
    @AutoClose
    private static MongoReplicaSet set;

    private final MongoServer old = set.awaitWhole();

    @BeforeAll
    static void start() {
        Fixture.assumeInstalled();
        set = MongoReplicaSet.startSteady();
    }

    @AfterEach
    void heal() {
        set.heal();
    }

    /** The client can't learn of another primary, and asks for the weakest concerns, which the store must override. */
    private static String only(MongoServer member) {
        return member.url() + "?directConnection=true&w=1&journal=false&readConcernLevel=local";
    }

    private MongoServer depose() {
        set.cutOffFromMembers(old);
        return set.electSuccessor(old);
    }

    @Test
    void a_deposed_primary_extends_no_trust() throws InterruptedException {
        try (Highlander first = Highlander.connect(only(old))) {
            Term term = await().atMost(TIMEOUT)
                    .until(idle(first)::term, Optional::isPresent)
                    .orElseThrow();
            set.awaitWhole();

            try (Highlander second = Highlander.connect(only(depose()))) {
                assertThat(idle(second).awaitRunning(TIMEOUT)).isTrue();

                assertThat(MongoReplicaSet.isPrimary(old)).isTrue();
                assertThat(term.isHeld()).as("the first term beside the second").isFalse();
            }
        }
    }

    private static Singleton idle(Highlander node) {
        return node.whenStuck(WhenStuck.REPORT).run("key", term -> new CountDownLatch(1).await());
    }

    @Test
    void a_deposed_primary_answers_no_read_and_confirms_no_write() {
        try (Store stale = Fixture.service(only(old)).store(Duration.ofSeconds(8))) {
            Item before = stale.create("notes", "note", CONTENT).orElseThrow();

            try (Store present = Fixture.service(only(depose())).store(TIMEOUT)) {
                assertThat(present.delete("notes", before)).isTrue();
            }

            assertThat(failure(() -> stale.read("notes", "note")).isRefusal()).isFalse();
            assertThat(failure(() -> stale.list("notes")).isRefusal()).isFalse();
            assertThat(failure(() -> stale.replace("notes", before, CONTENT)).isRefusal())
                    .isFalse();
            assertThat(failure(() -> stale.delete("notes", before)).isRefusal()).isFalse();
            assertThat(MongoReplicaSet.isPrimary(old)).isTrue();
        }
    }

    @Test
    void a_record_that_is_rolled_back_does_not_count_as_a_taken_name() {
        MongoServer successor = depose();
        MongoCollection<Document> records =
                old.client().getDatabase(MongoServer.DATABASE).getCollection(MongoStore.COLLECTION);
        records.withWriteConcern(WriteConcern.W1).insertOne(new Document("_id", Documents.id(LOCKS, "undone")));
        try (Store stale = Fixture.service(only(old)).store(TIMEOUT);
                Store present = Fixture.service(only(successor)).store(TIMEOUT)) {
            var creation = CompletableFuture.supplyAsync(() -> stale.create(LOCKS, "undone", CONTENT));
            await().atMost(TIMEOUT)
                    .until(() -> creation.isDone()
                            || !old.command("{currentOp: 1, 'command.insert': {$exists: true}, appName: 'highlander'}")
                                    .getList("inprog", Document.class)
                                    .isEmpty());

            set.heal();

            assertThat(creation).failsWithin(TIMEOUT).withThrowableThat().withCauseInstanceOf(StoreException.class);
            assertThat(present.read(LOCKS, "undone")).isEmpty();
        }
    }
}
