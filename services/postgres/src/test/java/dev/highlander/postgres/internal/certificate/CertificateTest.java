package dev.highlander.postgres.internal.certificate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.internal.reservation.Reservation;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testlog.LogOfFailures;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A process is killed, and another one takes over without a settle; on a real server, with a real process. */
@DisabledOnOs(OS.WINDOWS)
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class CertificateTest {
    private static final Lease LEASE = Lease.of(Duration.ofSeconds(10));
    private static final Key KEY = Key.of("job");
    private static final InetSocketAddress HERE = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final PostgresServer server = PostgresServer.shared(18);
    private final String namespace = "test-" + UUID.randomUUID();
    private final CountDownLatch never = new CountDownLatch(1);
    private List<ProcessHandle> children = List.of();
    private Process other;
    private BufferedReader said;

    private static PostgresLocks.Builder builder(String url, String namespace, String node) {
        return PostgresLocks.builder()
                .url(url)
                .namespace(new Namespace(namespace))
                .node(Node.named(node))
                .lease(LEASE)
                .quietHeartbeats() // so that only a certificate can shorten a settle
                .listen("auto");
    }

    /** Another process, that runs the key as long as it lives. */
    static final class Runs {
        private Runs() {}

        public static void main(String[] args) throws Exception {
            PostgresLocks locks = builder(args[0], args[1], "other").connect();
            CountDownLatch never = new CountDownLatch(1);
            if (args[2].equals("run")) {
                Highlander.with(locks)
                        .outlast(Duration.ofHours(1))
                        .schedule("job", Schedule.oncePerTerm(), run -> {
                            System.out.println("RUNNING");
                            never.await();
                        })
                        .await();
                return;
            }
            ChildSpec child = args[2].equals("command")
                    ? ChildSpec.command("job", "sleep", "1000")
                    : ChildSpec.task("job", never::await);
            Singleton singleton = Highlander.with(locks).start(KEY, child);
            var _ = singleton.listen(transition -> System.out.println(transition.to()));
            never.await();
        }
    }

    private void start(String kind) throws IOException {
        other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Runs.class.getName(),
                        server.url(),
                        namespace,
                        kind)
                .redirectError(LogOfFailures.ofChild())
                .start();
        said = new BufferedReader(new InputStreamReader(other.getInputStream(), StandardCharsets.UTF_8));
        for (String line = said.readLine(); !"RUNNING".equals(line); line = said.readLine()) {
            assertThat(line).as("the other process ended").isNotNull();
        }
        children = other.descendants().toList();
    }

    @AfterEach
    void end() throws IOException {
        if (other != null) {
            other.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly); // a command outlives it, and keeps this JVM's output open
            said.close();
        }
    }

    @Test
    void a_certificate_spares_the_wait_for_a_reserved_run() throws Exception {
        start("run");
        try (PostgresLocks locks = builder(server.url(), namespace, "standby").connect();
                Singleton standby = Highlander.with(locks).start(KEY, ChildSpec.task("job", never::await))) {
            awaitLifeline(locks);
            assertThat(ReservationShelf.of(locks)
                            .orElseThrow()
                            .read(List.of(Reservation.idOf(KEY)))
                            .values())
                    .singleElement()
                    .matches(text -> !Reservation.stored(KEY, text).isFree());

            other.destroyForcibly();

            standby.awaitRunning(Duration.ofMinutes(2));
            assertThat(standby.term()).isPresent();
        }
    }

    @Test
    void the_successor_of_a_killed_holder_starts_without_a_settle() throws Exception {
        start("task");
        LinkedBlockingQueue<Transition> transitions = new LinkedBlockingQueue<>();
        try (PostgresLocks locks = builder(server.url(), namespace, "standby").connect();
                Singleton standby = Highlander.with(locks).start(KEY, ChildSpec.task("job", never::await))) {
            var _ = standby.listen(transitions::add);
            awaitLifeline(locks);

            other.destroyForcibly();

            Transition settling = await(transitions, State.SETTLING);
            Transition running = await(transitions, State.RUNNING);
            assertThat(Duration.between(settling.at(), running.at())).isLessThan(Duration.ofNanos(LEASE.settle()));
        }
    }

    private static void awaitLifeline(PostgresLocks locks) {
        long since = System.nanoTime();
        while (locks.lifelines() == 0) {
            assertThat(System.nanoTime() - since).isLessThan(TimeUnit.SECONDS.toNanos(60));
            LockSupport.parkNanos(5_000_000);
        }
    }

    private static Transition await(LinkedBlockingQueue<Transition> transitions, State to) throws InterruptedException {
        while (true) {
            Transition next = transitions.poll(120, TimeUnit.SECONDS);
            assertThat(next).as("becomes %s", to).isNotNull();
            if (next.to() == to) {
                return next;
            }
        }
    }

    /** Its process lives on when the one that started it is killed. */
    @Test
    void a_command_is_not_announced_so_its_end_is_waited_for() throws Exception {
        start("command");
        LinkedBlockingQueue<Transition> transitions = new LinkedBlockingQueue<>();
        try (PostgresLocks locks = builder(server.url(), namespace, "standby").connect();
                Singleton standby = Highlander.with(locks).start(KEY, ChildSpec.task("job", never::await))) {
            var _ = standby.listen(transitions::add);
            while (locks.holder(KEY)
                    .toCompletableFuture()
                    .get(120, TimeUnit.SECONDS)
                    .isEmpty()) {
                LockSupport.parkNanos(5_000_000);
            }
            assertThat(locks.lifelines()).isZero();
            Instant killed = Instant.now();

            other.destroyForcibly();

            Transition running = await(transitions, State.RUNNING);
            assertThat(Duration.between(killed, running.at())).isGreaterThanOrEqualTo(Duration.ofNanos(LEASE.settle()));
        }
    }

    @Test
    void an_address_that_is_taken_is_refused_at_once() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, HERE.getAddress())) {
            InetSocketAddress address = new InetSocketAddress(HERE.getAddress(), taken.getLocalPort());
            assertThatThrownBy(() -> PostgresLocks.builder().listen(address))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("127.0.0.1:" + taken.getLocalPort());
        }
        assertThatThrownBy(() -> PostgresLocks.builder().listen(new InetSocketAddress(0)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("other nodes");
    }
}
