package dev.highlander.failover;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MongoServer;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.RedisServer;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testlog.BusyCarriers;
import dev.highlander.testlog.BusyCommonPool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nodes work while the application occupies all carriers of virtual threads and the whole common pool. The lock services run side by side,
 * because most of them wait for a settle.
 */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
@Isolated("It occupies the carriers and the common pool.")
class BusyApplicationTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Lease LEASE = Lease.of(Duration.ofSeconds(10));

    private static final List<AutoCloseable> OPEN = new ArrayList<>();
    private static final Map<String, Future<?>> STORIES = new HashMap<>();

    @BeforeAll
    static void begin(@TempDir Path folder) {
        Map<String, List<LockSettings>> nodes = startServers(folder);
        ExecutorService threads = Executors.newCachedThreadPool();
        OPEN.add(() -> threads.shutdownNow());
        OPEN.add(new BusyCommonPool());
        OPEN.add(new BusyCarriers());
        nodes.forEach((service, two) -> STORIES.put(service, threads.submit(() -> {
            crashAndHandOver(two.getFirst(), two.getLast(), Files.createFile(folder.resolve(service + ".pids")));
            return service;
        })));
    }

    @AfterAll
    static void end() throws Exception {
        for (AutoCloseable each : OPEN.reversed()) {
            each.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "cluster", "postgres", "tables", "redis", "mongodb", "kubernetes"})
    void a_command_starts_restarts_and_moves_to_another_node(String service) throws Exception {
        assumeTrue(STORIES.containsKey(service), "There is no server of " + service + " here.");

        STORIES.get(service).get(2 * TIMEOUT.toSeconds(), SECONDS);
    }

    /** Returns the settings of two nodes for each lock service. */
    private static Map<String, List<LockSettings>> startServers(Path folder) {
        Map<String, List<LockSettings>> nodes = new HashMap<>();
        String files = folder.resolve("locks").toUri().toString();
        nodes.put("files", List.of(LockSettings.of(files), LockSettings.of(files)));
        List<String> peers = List.of("127.0.0.1:" + Ports.take(), "127.0.0.1:" + Ports.take());
        String cluster = "cluster://busy?quorum=2&peers=" + String.join(",", peers) + "&bind=";
        nodes.put(
                "cluster",
                peers.stream().map(own -> LockSettings.of(cluster + own)).toList());
        if (PostgresServer.missing().isEmpty()) {
            PostgresServer server = opened(PostgresServer.start(18));
            nodes.put("postgres", twice(server.url(server.newDatabase())));
            nodes.put("tables", twice("tables:" + server.url(server.newDatabase())));
        }
        if (RedisServer.isInstalled()) {
            nodes.put("redis", twice(opened(RedisServer.start()).url()));
        }
        if (MongoServer.isInstalled()) {
            nodes.put("mongodb", twice(opened(MongoServer.start()).url()));
        }
        if (KubernetesServer.missing().isEmpty()) {
            KubernetesServer server = opened(KubernetesServer.start());
            nodes.put("kubernetes", twice(server.url(server.port())));
        }
        return nodes;
    }

    private static <T extends LocalServer> T opened(T server) {
        OPEN.add(server);
        return server;
    }

    private static List<LockSettings> twice(String url) {
        return List.of(LockSettings.of(url).lease(LEASE), LockSettings.of(url).lease(LEASE));
    }

    private static void crashAndHandOver(LockSettings first, LockSettings second, Path pids) throws Exception {
        ChildSpec command =
                ChildSpec.command("relay", "sh", "-c", "echo $$ >>\"$0\"; sleep 600 & wait", pids.toString());
        try (Highlander a = Highlander.connect(first.node(Node.named("a"))).withoutShutdownHook();
                Highlander b = Highlander.connect(second.node(Node.named("b"))).withoutShutdownHook()) {
            try (Singleton _ = a.start(command)) {
                ProcessHandle shell = awaitStart(pids, 1);
                // The shell ends by itself when its child has died.
                eventually()
                        .until(() -> shell.children()
                                                .filter(ProcessHandle::destroyForcibly)
                                                .count()
                                        > 0
                                || !shell.isAlive());
                var _ = awaitStart(pids, 2);
                eventually()
                        .ignoreExceptions()
                        .untilAsserted(() -> assertThat(
                                        b.locks().keyDirectory().orElseThrow().read())
                                .anyMatch(entry -> entry.key().equals(Key.of("relay"))
                                        && entry.holder().isPresent()));
                var _ = b.start(command);
            }
            eventually()
                    .ignoreExceptions()
                    .until(() -> a.locks()
                            .holder(Key.of("relay"))
                            .toCompletableFuture()
                            .get(TIMEOUT.toSeconds(), SECONDS)
                            .filter(holder -> holder.node().equals("b"))
                            .isPresent());
            var _ = awaitStart(pids, 3);
        }
    }

    private static ProcessHandle awaitStart(Path pids, int count) {
        List<String> lines = eventually().until(() -> Files.readAllLines(pids), all -> all.size() >= count);
        return ProcessHandle.of(Long.parseLong(lines.getLast())).orElseThrow();
    }

    private static ConditionFactory eventually() {
        return await().atMost(TIMEOUT).pollInSameThread().dontCatchUncaughtExceptions();
    }
}
