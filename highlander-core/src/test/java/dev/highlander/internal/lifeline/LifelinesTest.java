package dev.highlander.internal.lifeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Lease;
import dev.highlander.spi.Lifelines;
import dev.highlander.spi.Listen;
import dev.highlander.testlog.LogOfFailures;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates of death as a lock service sees them, with real connections and real processes. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no fast takeover.")
class LifelinesTest {
    /** So long that no answer expires on a busy machine. */
    private static final Lease LEASE = Lease.of(Duration.ofMinutes(5));

    private static final Listen AUTO = Listen.parse("auto");
    private static final String HERE = "127.0.0.1:5432";

    private final List<AutoCloseable> open = new ArrayList<>();

    /** Prints its announcement, and lives until its input ends. */
    static final class Listens {
        private Listens() {}

        public static void main(String[] args) throws IOException {
            Lifeline lifeline = ProcessLifelines.at(ListenAddress.parse("127.0.0.1:0"));
            System.out.println(AnnouncementFormat.wire(new Announcement(lifeline.process(), lifeline.address())));
            System.in.readAllBytes();
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    private Watching node(String name, Listen listen, Lease lease) {
        Watching node = new Watching(name, listen, lease);
        open.add(node);
        node.lifelines.connected(HERE);
        return node;
    }

    private Process process() throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Listens.class.getName())
                .redirectError(LogOfFailures.ofChild())
                .start();
        open.add(process::destroyForcibly);
        return process;
    }

    @Test
    @Tag("thorough")
    void an_announcement_is_dead_when_both_its_processes_are_killed_and_not_before() throws Exception {
        Process guard = process();
        Process node = process();
        String guardAlone = guard.inputReader(StandardCharsets.UTF_8).readLine();
        String both =
                guardAlone + "," + node.inputReader(StandardCharsets.UTF_8).readLine();
        Watching standby = node("standby", AUTO, LEASE);
        standby.lifelines.watch(Set.of(guardAlone, both));
        Await.until(() -> standby.lifelines.answering() == 2);

        guard.destroyForcibly();
        assertThat(List.of(standby.next(), standby.next())).containsExactly("look", "dead " + guardAlone);

        node.destroyForcibly();
        assertThat(List.of(standby.next(), standby.next())).containsExactly("look", "dead " + both);

        standby.lifelines.watch(Set.of());
        standby.lifelines.watch(Set.of(both));
        assertThat(standby.next()).isEqualTo("dead " + both);
    }

    @Test
    @Tag("thorough")
    void a_holder_that_ends_with_an_unread_challenge_is_found_dead() throws Exception {
        Watching standby = node("standby", AUTO, Lease.of(Duration.ofSeconds(20)));
        ProcessInstanceId process = ProcessInstanceId.random();
        String holder;
        try (ServerSocket listener = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
            listener.setSoTimeout((int) Await.TIMEOUT.toMillis());
            holder = process.hex() + " 127.0.0.1:" + listener.getLocalPort();
            standby.lifelines.watch(Set.of(holder));
            Socket first = answerOnce(listener.accept(), process);
            Socket second = answerOnce(listener.accept(), process);
            assertThat(first.getInputStream().read()).isNotNegative();
            first.setSoLinger(true, 0); // resets the connection, as the kernel of a dying process does
            first.close();
            second.close();
        }

        assertThat(List.of(standby.next(), standby.next())).containsExactly("look", "dead " + holder);
    }

    private static Socket answerOnce(Socket socket, ProcessInstanceId process) throws IOException {
        byte[] challenge = socket.getInputStream().readNBytes(LifelineProof.CHALLENGE);
        socket.getOutputStream()
                .write(LifelineProof.answer(
                        process,
                        (InetSocketAddress) socket.getLocalSocketAddress(),
                        (InetSocketAddress) socket.getRemoteSocketAddress(),
                        challenge));
        return socket;
    }

    @Test
    void a_nudge_reaches_a_watcher_but_not_a_caller_of_the_first_protocol() throws Exception {
        Watching holder = node("holder", AUTO, LEASE);
        Watching standby = node("standby", AUTO, LEASE);
        Announcement process =
                AnnouncementFormat.parseAll(holder.lifelines.announcement()).get(0);
        standby.lifelines.watch(Set.of(holder.lifelines.announcement()));
        Await.until(() -> standby.lifelines.answering() == 1);
        try (Socket old = new Socket(process.at().address(), process.at().port())) {
            byte[] challenge = LifelineProof.challenge(new byte[LifelineProof.NONCE]);
            old.getOutputStream().write(challenge);
            byte[] answer = old.getInputStream().readNBytes(LifelineProof.ANSWER);

            for (int i = 0; i < 2; i++) {
                holder.lifelines.nudge();
                assertThat(standby.next()).isEqualTo("look");
            }

            old.getOutputStream().write(challenge);
            assertThat(old.getInputStream().readNBytes(LifelineProof.ANSWER)).isEqualTo(answer);
            assertThat(standby.lifelines.answering()).isEqualTo(1);
        }
    }

    @Test
    void a_guard_is_announced_with_this_process_unless_a_lock_stands_behind_it() {
        String guard = ProcessInstanceId.random().hex() + " 127.0.0.1:7000";
        String here = node("plain", AUTO, LEASE).lifelines.announcement();

        assertThat(node("a", AUTO.guardedBy(() -> guard), LEASE).lifelines.announcement())
                .isEqualTo(guard + "," + here);
        assertThat(node("b", AUTO.guardedBy(() -> guard).guardAlone(), LEASE)
                        .lifelines
                        .announcement())
                .isEqualTo(guard);
        assertThat(node("c", AUTO.guardedBy(() -> null), LEASE).lifelines.announcement())
                .isNull();
        assertThat(node("d", Listen.OFF, LEASE).lifelines.announcement()).isNull();
    }

    @Test
    void the_last_port_is_refused_at_once_if_two_are_needed() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> node("a", Listen.parse("auto:65535").guardedBy(() -> null), LEASE))
                .withMessageEndingWith("Choose a lower port.");
    }

    /** Behind a local proxy, the loopback address of a holder on another machine means another process here. */
    @Test
    @Tag("thorough")
    void another_process_at_the_address_proves_nothing_and_both_nodes_report_that() throws Exception {
        Process stranger = process();
        String address = stranger.inputReader(StandardCharsets.UTF_8).readLine().split(" ", -1)[1];
        String elsewhere = ProcessInstanceId.random().hex() + " " + address;
        Watching holder = node("holder", AUTO.guardedBy(() -> elsewhere).guardAlone(), LEASE);
        Watching standby = node("standby", AUTO, Lease.of(Lease.MIN));
        standby.lifelines.watch(Set.of(elsewhere));

        holder.messages.arrived(standby.sent.poll(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        stranger.destroyForcibly().waitFor();

        Await.until(() -> holder.problem().matches("The node standby .*" + address + ".*\\[NOT_REACHED]"));
        Await.until(() -> standby.problem().endsWith("[PEER_NOT_REACHED]"));
        standby.sent.clear();
        assertThat(standby.sent.poll(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isNotNull();
        assertThat(standby.told).isEmpty();
    }

    @Test
    void a_taken_port_is_a_problem_of_a_ready_service_until_a_later_connection_finds_it_free() throws Exception {
        Watching node;
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            node = node("node", Listen.parse("auto:" + taken.getLocalPort()), LEASE);
            Await.until(() -> node.problem().endsWith("[NOT_LISTENING]"));
            assertThat(node.lifelines.announcement()).isNull();

            node.conditions.become(Condition.connecting(), Runnable::run);
            assertThat(node.problem()).isEmpty();
            node.conditions.become(Condition.ready(), Runnable::run);
            assertThat(node.problem()).contains("127.0.0.1:" + taken.getLocalPort());
        }

        Await.until(() -> {
            node.lifelines.connected(HERE);
            return node.problem().isEmpty();
        });
        assertThat(node.lifelines.announcement()).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "auto", "auto:7000", "10.0.0.5:7000", "[fd00:0:0:0:0:0:0:5]:0"})
    void the_setting_reads_what_it_writes(String text) {
        assertThat(Listen.parse(text)).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "true", "auto:", "auto:65536", "auto:-1", "7000", "db:7000", "10.0.0.5"})
    void a_wrong_setting_is_quoted_with_the_right_forms(String text) {
        assertThatThrownBy(() -> Listen.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("\"" + text + "\"", "auto:7000");
    }

    /** Ends when the second of two has answered; the first one has an address of IPv6. */
    static final class Asks {
        private Asks() {}

        public static void main(String[] args) throws Exception {
            Lifelines lifelines =
                    new Watching("asks", Listen.parse("127.0.0.1:0"), Lease.of(Duration.ofMinutes(5))).lifelines;
            lifelines.watch(new LinkedHashSet<>(
                    List.of(ProcessInstanceId.random().hex() + " [::1]:1", lifelines.announcement())));
            Await.until(() -> lifelines.answering() > 0);
            System.exit(0);
        }
    }

    /** One node announces an address of a kind that another one's JVM does not know: it still asks all others. */
    @Test
    @Tag("thorough")
    void an_address_that_cannot_be_dialled_does_not_block_the_others() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.net.preferIPv4Stack=true",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Asks.class.getName())
                .redirectError(LogOfFailures.ofChild())
                .start();
        try {
            assertThat(process.waitFor(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
