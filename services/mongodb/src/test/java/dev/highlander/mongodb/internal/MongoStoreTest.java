package dev.highlander.mongodb.internal;

import static dev.highlander.mongodb.internal.Fixture.CONTENT;
import static dev.highlander.mongodb.internal.Fixture.TIMEOUT;
import static dev.highlander.mongodb.internal.Fixture.failure;
import static dev.highlander.store.spi.Store.LOCKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.highlander.embedded.MongoServer;
import dev.highlander.embedded.ServerCertificate;
import dev.highlander.internal.shared.ComparingStore;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.OutputStore;
import dev.highlander.spi.Visitors;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standalone server that demands TLS and a log-in. Its users have the least roles of the reference. */
@Tag("thorough")
class MongoStoreTest {
    private static final Duration SHORT = Duration.ofSeconds(2);
    private static final Key KEY = Key.of("mail relay");

    private static MongoServer server;
    private static Path authority;

    private final List<Store> opened = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        Fixture.assumeInstalled();
        ServerCertificate certificate = ServerCertificate.of(folder, "ip:127.0.0.1,dns:one.db.test");
        authority = Files.writeString(folder.resolve("ca.pem"), certificate.certificate());
        server = MongoServer.startWithLogin(certificate);
        addUser("node", MongoStore.COLLECTION, "'find', 'insert', 'update', 'remove'");
        addUser("agent", MongoOutputs.COLLECTION, "'find', 'insert', 'update', 'remove'");
        addUser("reader", MongoStore.COLLECTION, "'find'");
    }

    private static void addUser(String name, String collection, String actions) {
        server.command(
                "{createRole: '%s', roles: [], privileges: [{resource: {db: 'test', collection: '%s'}, actions: [%s]}]}"
                        .formatted(name, collection, actions));
        server.addUser("admin", name, "s3cret", name);
    }

    @AfterEach
    void close() {
        opened.forEach(Store::close);
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(server).ifPresent(MongoServer::close);
    }

    private static String url(String user) {
        return server.url().replace("//", "//" + user + ":s3cret@") + "?tlsCAFile=" + authority + "&authSource=admin";
    }

    private Store store(String url, Duration limit) {
        Store store = Fixture.service(url).store(limit);
        opened.add(store);
        return store;
    }

    private Store storeOf(String user) {
        return store(url(user), TIMEOUT);
    }

    private static MongoCollection<Document> collection(String name) {
        return server.client().getDatabase(MongoServer.DATABASE).getCollection(name);
    }

    private static String refusal(Store store) {
        StoreException failure = failure(() -> store.create(LOCKS, "refused", CONTENT));
        assertThat(failure).hasMessageNotContaining("s3cret").matches(StoreException::isRefusal);
        return failure.problem().code();
    }

    @Test
    void an_edit_by_hand_is_another_version_even_if_it_damages_the_record() {
        Store store = storeOf("node");
        Item old = store.create(LOCKS, "edited", CONTENT).orElseThrow();

        collection(MongoStore.COLLECTION)
                .updateOne(
                        Filters.eq("locks/edited"),
                        Document.parse("{$set: {holder: 1.5, since: 'x', 'facts.text': null, more: [/x/]}}"));

        assertThat(store.replace(LOCKS, old, CONTENT)).isEmpty();
        Item edited = store.read(LOCKS, "edited").orElseThrow();
        assertThat(edited.content()).isEqualTo(new Content("", 0, 2, 3, Map.of()));
        assertThat(store.delete(LOCKS, store.replace(LOCKS, edited, CONTENT).orElseThrow()))
                .isTrue();
    }

    @Test
    void a_later_list_shows_each_edit_and_deletion_by_hand() {
        Store store = storeOf("node");
        Item kept = store.create(
                        "listed", "kept", new Content("gr\u00fc\u00df \ud83d\ude00\0", -1, Long.MAX_VALUE, 0, Map.of()))
                .orElseThrow();
        Item old = store.create("listed", "other", CONTENT).orElseThrow();
        assertThat(store.list("listed")).containsExactly(kept, old);

        collection(MongoStore.COLLECTION).updateOne(Filters.eq("listed/other"), Updates.set("facts.text", "$two"));
        assertThat(store.replace("listed", old, new Content("", 0, 9, 0, Map.of())))
                .isEmpty();
        assertThat(store.list("listed"))
                .containsExactly(kept, store.read("listed", "other").orElseThrow())
                .doesNotContain(old);

        collection(MongoStore.COLLECTION).deleteOne(Filters.eq("listed/other"));
        Item added = store.create("listed", "new", CONTENT).orElseThrow();
        assertThat(store.list("listed")).containsExactly(kept, added);

        collection(MongoStore.COLLECTION).deleteMany(Documents.startingWith("listed", ""));
        assertThat(store.list("listed")).isEmpty();
    }

    @Test
    void a_text_that_both_sides_know_is_not_sent_again() {
        Store store = storeOf("node");
        int size = 90_000;
        Item large = store.create("large", "one", new Content("", 0, 0, 0, Map.of("text", "x".repeat(size))))
                .orElseThrow();
        assertThat(store.list("large")).containsExactly(large);
        long before = bytesOnTheWire();

        Item small = store.create("large", "two", CONTENT).orElseThrow();
        assertThat(store.list("large")).containsExactly(large, small);
        assertThat(store.replace("large", large, CONTENT)).isPresent();

        long after = bytesOnTheWire();
        long ofCounting = bytesOnTheWire() - after;
        assertThat(after - before - ofCounting).isLessThan(size / 2);
    }

    private static long bytesOnTheWire() {
        Document network = server.client()
                .getDatabase("admin")
                .runCommand(new Document("serverStatus", 1))
                .get("network", Document.class);
        return network.getLong("bytesIn") + network.getLong("bytesOut");
    }

    @Test
    void reads_and_writes_wait_for_the_journal() {
        Store store = store(url("node"), SHORT);
        await().atMost(TIMEOUT)
                .ignoreException(StoreException.class)
                .until(() -> store.list("volatile").isEmpty());

        server.command("{configureFailPoint: 'pauseJournalFlusherBeforeFlush', mode: 'alwaysOn'}");
        try {
            collection(MongoStore.COLLECTION).insertOne(new Document("_id", "volatile/one"));

            assertThat(failure(() -> store.list("volatile")).isRefusal()).isFalse();
            assertThat(failure(() -> store.read("volatile", "one")).isRefusal()).isFalse();
            assertThat(failure(() -> store.create("other", "two", CONTENT)).isRefusal())
                    .isFalse();
        } finally {
            server.command("{configureFailPoint: 'pauseJournalFlusherBeforeFlush', mode: 'off'}");
        }
        assertThat(storeOf("node").list("volatile")).hasSize(1);
    }

    @Test
    void a_compressor_needs_no_library() {
        assertThat(store(url("node") + "&compressors=zstd,zlib", TIMEOUT).list("empty"))
                .isEmpty();
    }

    @Test
    void a_first_request_that_times_out_is_no_problem_but_a_second_one_is() throws InterruptedException {
        assertThat(firstConditionAfterSlowReads(1).problem()).isEmpty();
        assertThat(firstConditionAfterSlowReads(2).problem()).isPresent();
    }

    private static Condition firstConditionAfterSlowReads(int reads) throws InterruptedException {
        String maxTimeExpired = "{failCommands: ['find'], errorCode: 50, appName: 'slow'}";
        server.command(
                "{configureFailPoint: 'failCommand', mode: {times: %d}, data: %s}".formatted(reads, maxTimeExpired));
        try (Locks locks = Fixture.openForContract(url("node") + "&appName=slow", "a", Namespace.DEFAULT)) {
            return Visitors.firstCondition(locks);
        }
    }

    @Test
    void a_wrong_or_missing_log_in_is_refused() {
        assertThat(refusal(store(url("node").replace("s3cret", "s3cret2"), TIMEOUT)))
                .isEqualTo("LOGIN");
        assertThat(refusal(store(url("node").replace("node:s3cret@", ""), TIMEOUT)))
                .isEqualTo("LOGIN");
    }

    @Test
    void the_right_to_read_serves_a_visitor_but_no_node() {
        assertThat(refusal(storeOf("reader"))).isEqualTo("NO_RIGHT");
        try (Store visitor = Fixture.service(url("reader")).storeOfVisit(TIMEOUT)) {
            assertThat(visitor.list("empty")).isEmpty();
        }
    }

    @Test
    void an_unknown_certificate_is_refused() {
        Store store = store(server.url() + "?tls=true", SHORT);

        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(refusal(store)).isEqualTo("CERTIFICATE"));
    }

    @Test
    void a_name_server_supplies_the_hosts_and_the_source_of_the_log_in() {
        String url = "mongodb+srv://node:s3cret@" + server.port() + ".db.test/test?tlsCAFile=" + authority;

        assertThat(store(url, TIMEOUT).list("empty")).isEmpty();
    }

    @Test
    void a_silent_name_server_blocks_no_caller() {
        try (Store store = Fixture.service("mongodb+srv://slow.db.test/test").store(SHORT)) {
            assertThat(failure(() -> store.list(LOCKS)).problem().code()).isEqualTo("UNREACHABLE");
        } finally {
            FakeDns.SLOW.complete(null);
        }
    }

    @Test
    void output_is_replaced_by_version_and_needs_rights_of_its_own() {
        OutputStore outputs = storeOf("agent").outputs(Namespace.DEFAULT).orElseThrow();
        OutputStore ofNode = storeOf("node").outputs(Namespace.DEFAULT).orElseThrow();

        assertThat(outputs.replace(KEY, "a", "b", new byte[0])).isFalse();
        assertThat(outputs.replace(KEY, "", "a", new byte[0])).isTrue();
        assertThat(outputs.replace(KEY, "", "b", new byte[0])).isFalse();
        assertThat(outputs.replace(KEY, "a", "b", new byte[] {0, -1})).isTrue();
        assertThat(outputs.version(KEY)).isEqualTo("b");
        assertThat(outputs.read(KEY).orElseThrow()).containsExactly(0, -1);
        assertThat(failure(() -> ofNode.read(KEY)).problem().code()).isEqualTo("OUTPUT_DENIED");
        outputs.remove(KEY);
        assertThat(outputs.version(KEY)).isEmpty();
    }

    @Test
    void output_expires_unless_it_is_retained() {
        Store store = storeOf("agent");
        OutputStore kept = store.outputs(new Namespace("kept")).orElseThrow();
        OutputStore forgotten = store.outputs(new Namespace("forgotten")).orElseThrow();
        assertThat(List.of(kept, forgotten)).allMatch(each -> each.replace(KEY, "", "a", new byte[0]));
        collection(MongoOutputs.COLLECTION).updateMany(Filters.empty(), Updates.set("retained", Instant.EPOCH));

        kept.retain(List.of(KEY));

        assertThat(kept.read(KEY)).isPresent();
        assertThat(forgotten.read(KEY)).isEmpty();
    }

    @Test
    void a_comparison_finds_only_the_records_that_still_have_their_versions() {
        Store store = storeOf("node");
        Item same = store.create("compared", "same", CONTENT).orElseThrow();
        Item old = store.create("compared", "replaced", CONTENT).orElseThrow();
        assertThat(store.replace("compared", old, CONTENT)).isPresent();
        var versions = Map.of("same", same.version(), "replaced", old.version(), "gone", same.version());

        assertThat(((ComparingStore) store).unchanged("compared", versions)).containsExactly("same");
    }

    @Test
    void one_request_reads_several_records() {
        Store store = storeOf("node");
        Item first = store.create("selected", "first", CONTENT).orElseThrow();
        Item second = store.create("selected", "second", CONTENT).orElseThrow();

        assertThat(store.readAll("selected", Set.of("first", "gone", "second")).orElseThrow())
                .containsExactlyInAnyOrder(first, second);
    }
}
