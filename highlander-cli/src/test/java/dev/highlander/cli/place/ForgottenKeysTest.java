package dev.highlander.cli.place;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.Highlander;
import dev.highlander.Receipt.Outcome;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.MongoServer;
import dev.highlander.embedded.Ports;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.RedisServer;
import dev.highlander.internal.access.NodeAccess;
import dev.highlander.internal.job.record.KeyRecords;
import dev.highlander.internal.verdict.NamespaceReader;
import dev.highlander.internal.verdict.Verdict;
import dev.highlander.job.Schedule;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.micrometer.HighlanderMetrics;
import dev.highlander.spi.Access;
import dev.highlander.supervisor.ChildSpec;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys come and go on each lock service, beside a job that stays. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class ForgottenKeysTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Schedule DAILY = Schedule.fixedRate(Duration.ofDays(1));
    private static final int TENANTS = 10;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    /** The records are the state and the reservation of the job that stays, and one for all marks where the rows of keys stay. */
    @ParameterizedTest
    @CsvSource({
        "postgres, 0, 2",
        "ledger, 11, 3",
        "tables, 11, 3",
        "redis, 1, 2",
        "mongodb, 1, 2",
        "kubernetes, 1, 2",
        "files, 11, 1",
        "cluster, 0, 0"
    })
    void only_what_safety_needs_is_left(String service, int storedKeys, int records, @TempDir Path folder)
            throws Exception {
        Highlander plain = closing(Highlander.connect(settings(service, folder)));
        Highlander node = plain.whenStuck(WhenStuck.REPORT).listener(HighlanderMetrics.of(registry, plain.locks()));
        var _ = node.schedule("stays", DAILY, run -> {});
        List<Singleton> tenants = new ArrayList<>();
        for (int i = 0; i < TENANTS; i++) {
            tenants.add(
                    i % 2 == 0
                            ? node.schedule("job-" + i, DAILY, run -> {})
                            : node.start(ChildSpec.service("loop-" + i, () -> () -> {})));
        }
        await().atMost(TIMEOUT)
                .until(() -> node.singletons().stream().allMatch(Singleton::isRunning)
                        && node.jobs().stream()
                                .allMatch(job -> job.lastSuccess().isPresent()));

        tenants.stream()
                .map(tenant -> CompletableFuture.runAsync(
                        () -> closeAndForget(tenant, node), work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);

        Access access = closing(NodeAccess.of(node.locks()));
        assertThat(access.keys().roster().keys()).hasSize(storedKeys);
        assertThat(countRecords(access)).isLessThanOrEqualTo(records);
        assertThat(Verdict.of(NamespaceReader.read(access, false, Optional.empty(), List.of()), Verdict.NONE)
                        .keys())
                .map(key -> key.key().toString())
                .containsExactly("stays");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(registry.getMeters())
                        .map(meter -> meter.getId().getTag("key"))
                        .containsOnly(null, "stays"));
    }

    private static void closeAndForget(Singleton tenant, Highlander node) {
        tenant.close();
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(LocksUnavailableException.class)
                .until(() -> node.request(Request.forget(tenant.key())).outcome() != Outcome.NOT_DONE);
    }

    private static int countRecords(Access access) throws InterruptedException {
        return access.withJobRecords(jobs -> KeyRecords.read(jobs)
                .map(ofKeys -> ofKeys.texts().size() + jobs.readAll().size())
                .orElse(0));
    }

    private LockSettings settings(String service, Path folder) {
        return switch (service) {
            case "postgres" -> LockSettings.of(newDatabase());
            case "ledger" -> LockSettings.of(newDatabase()).set("ledger", "true");
            case "tables" -> LockSettings.of("tables:" + newDatabase());
            case "redis" -> {
                assumeTrue(RedisServer.isInstalled(), RedisServer::missing);
                yield LockSettings.of(
                        closing(RedisServer.start("appendonly yes")).url());
            }
            case "mongodb" -> {
                assumeTrue(MongoServer.isInstalled(), MongoServer::missing);
                yield LockSettings.of(closing(MongoServer.start()).url());
            }
            case "kubernetes" -> {
                assumeTrue(KubernetesServer.missing().isEmpty(), KubernetesServer.missing()::get);
                yield LockSettings.of(KubernetesServer.shared().newTenant().url());
            }
            case "files" -> LockSettings.of("file:" + folder);
            default -> {
                String address = "127.0.0.1:" + Ports.take();
                yield LockSettings.of("cluster://tenants?peers=" + address + "&bind=" + address);
            }
        };
    }

    private static String newDatabase() {
        PostgresServer server = PostgresServer.shared(18);
        return server.url(server.newDatabase());
    }

    private <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }
}
