package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.embedded.KubernetesProxy;
import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.KubernetesServer.Tenant;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Nodes on the real API server that all tests share. A test fails if two copies of its child ever run. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
abstract class Scene {
    /** On a busy machine, the API server may not answer for several seconds. */
    static final Lease LEASE = Lease.of(Duration.ofSeconds(16));

    static final Duration TIMEOUT = Duration.ofMinutes(3);
    static final String KEY = "relay";

    final KubernetesServer server = server();
    final BlockingQueue<Start> starts = new LinkedBlockingQueue<>();
    final AtomicInteger running = new AtomicInteger();

    private final Queue<String> overlaps = new ConcurrentLinkedQueue<>();
    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();

    /** The start of a copy, at a time of {@link System#nanoTime}. */
    record Start(String node, long token, long at) {}

    static KubernetesServer server() {
        need();
        return KubernetesServer.shared();
    }

    /** Returns the URL of a new namespace by way of {@code kubectl proxy}. */
    static String urlByKubectl() {
        need("kubectl");
        String namespace = "proxied-" + UUID.randomUUID();
        server().create("/api/v1/namespaces", "{\"metadata\":{\"name\":\"" + namespace + "\"}}");
        return "kubernetes:http://127.0.0.1:" + server().kubectlProxy() + "?kubernetes-namespace=" + namespace;
    }

    /** Skips the test if the server or one of these programs is not installed. */
    static void need(String... programs) {
        Optional<String> missing = KubernetesServer.missing(programs);
        assumeTrue(missing.isEmpty(), missing::orElseThrow);
    }

    static ConditionFactory await() {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .dontCatchUncaughtExceptions();
    }

    <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    KubernetesProxy proxy() {
        return closing(new KubernetesProxy(server));
    }

    Highlander connect(String node, String url) {
        return connect(node, url, LEASE);
    }

    Highlander connect(String node, String url, Lease lease) {
        return closing(
                Highlander.connect(LockSettings.of(url).node(Node.named(node)).lease(lease))
                        .withoutShutdownHook());
    }

    /** Starts a node that claims {@link #KEY}. */
    Highlander node(String name, String url) {
        return node(name, url, LEASE);
    }

    Highlander node(String name, String url, Lease lease) {
        Highlander node = connect(name, url, lease);
        var _ = node.run(KEY, term -> {
            began(name, term.token());
            try {
                new CountDownLatch(1).await();
            } finally {
                running.decrementAndGet();
            }
        });
        return node;
    }

    void began(String node, long token) {
        if (running.incrementAndGet() > 1) {
            overlaps.add(node);
        }
        starts.add(new Start(node, token, System.nanoTime()));
    }

    Start nextStart() throws InterruptedException {
        Start start = starts.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(start).as("the next start").isNotNull();
        return start;
    }

    /** Waits for a condition with the given code. It has the phase too, which a later look might miss. */
    static Condition awaitProblem(Highlander node, String code) {
        return awaitCondition(
                node,
                condition -> condition
                        .problem()
                        .filter(why -> why.code().equals(code))
                        .isPresent());
    }

    static void awaitHealth(Highlander node) {
        awaitCondition(node, Condition.ready()::equals);
    }

    private static Condition awaitCondition(Highlander node, Predicate<Condition> wanted) {
        return await().until(() -> node.locks().condition(), wanted);
    }

    /** Waits until the node has seen some more of its heartbeats. */
    static void awaitChecks(Highlander node, int count) throws InterruptedException {
        CountDownLatch checks = new CountDownLatch(count);
        var _ = node.locks().listenToChecks(check -> checks.countDown());
        assertThat(checks.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("checks of the lease")
                .isTrue();
    }

    /** The Leases whose names begin with {@code prefix}. */
    List<Json> leases(Tenant tenant, String prefix) {
        return Json.parse(server.request("GET", tenant.leases(), "").body()).at("items").elements().stream()
                .filter(lease -> lease.text("metadata", "name").startsWith(prefix))
                .toList();
    }

    /** The path of the only Lease whose name begins with {@code prefix}. */
    String pathOf(Tenant tenant, String prefix) {
        List<Json> found = leases(tenant, prefix);
        assertThat(found).hasSize(1);
        return tenant.leases() + "/" + found.get(0).text("metadata", "name");
    }

    void administer(String method, String path, String json) {
        KubernetesServer.Answer answer = server.request(method, path, json);
        assertThat(answer.status()).as(answer.body()).isBetween(200, 299);
    }

    @AfterEach
    final void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        assertThat(overlaps).as("nodes that started a second copy").isEmpty();
    }
}
