package dev.highlander.internal.lifeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.testlog.LogOfFailures;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The listener by which other nodes know that a process lives: with real connections, and real processes. */
class LifelineTest {
    private static final int TIMEOUT = 120_000;
    private static final ListenAddress ANY_PORT = ListenAddress.parse("127.0.0.1:0");

    private final ProcessInstanceId instanceId = ProcessInstanceId.random();
    private final BlockingQueue<String> remarks = new LinkedBlockingQueue<>();
    private final List<Socket> sockets = new ArrayList<>();
    private Lifeline lifeline;

    @BeforeEach
    void open() throws IOException {
        lifeline = Lifeline.open(instanceId, ANY_PORT, remarks::add, reached -> {});
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        lifeline.close();
    }

    private Socket dial() throws IOException {
        return dial(LifelineProof.socket(lifeline.address()));
    }

    private Socket dial(InetSocketAddress where) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.connect(where, TIMEOUT);
        socket.setSoTimeout(TIMEOUT);
        return socket;
    }

    private static byte[] challenge(int number) {
        byte[] nonce = new byte[LifelineProof.NONCE];
        nonce[0] = (byte) number;
        return LifelineProof.challenge(nonce);
    }

    private static InetSocketAddress own(Socket socket) {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    private static boolean answers(Socket socket, ProcessInstanceId instanceId, int number) throws IOException {
        byte[] challenge = challenge(number);
        socket.getOutputStream().write(challenge);
        byte[] answer = socket.getInputStream().readNBytes(LifelineProof.ANSWER);
        return Arrays.equals(
                answer,
                LifelineProof.answer(
                        instanceId, (InetSocketAddress) socket.getRemoteSocketAddress(), own(socket), challenge));
    }

    @Test
    void answers_one_challenge_after_another_on_many_connections() throws IOException {
        Socket first = dial();
        Socket second = dial();
        for (int i = 0; i < 10; i++) {
            assertThat(answers(first, instanceId, i)).isTrue();
            assertThat(answers(second, instanceId, i)).isTrue();
        }
        assertThat(answers(first, ProcessInstanceId.random(), 1))
                .as("as another run")
                .isFalse();
        assertThat(remarks).isEmpty();
    }

    @Test
    void hanging_up_ends_connections_in_an_orderly_way_despite_unread_questions_and_refuses_nobody() throws Exception {
        Socket asking = dial();
        assertThat(answers(asking, instanceId, 1)).isTrue();

        lifeline.hangUp();
        asking.getOutputStream().write(challenge(2));

        assertThat(asking.getInputStream().read()).as("the end").isNegative();
        assertThat(dial().isConnected()).isTrue();
    }

    @Test
    void answers_a_challenge_that_comes_byte_for_byte() throws IOException {
        Socket socket = dial();
        byte[] challenge = challenge(1);
        socket.setTcpNoDelay(true);
        for (byte one : challenge) {
            socket.getOutputStream().write(one);
        }

        assertThat(socket.getInputStream().readNBytes(LifelineProof.ANSWER))
                .isEqualTo(LifelineProof.answer(
                        instanceId, LifelineProof.socket(lifeline.address()), own(socket), challenge));
    }

    @Test
    void foreign_bytes_end_their_connection_and_only_that_with_one_remark_for_the_peer() throws Exception {
        Socket good = dial();
        for (int i = 0; i < 3; i++) {
            Socket bad = dial();
            bad.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(endOf(bad)).isTrue();
        }

        assertThat(answers(good, instanceId, 1)).isTrue();
        assertThat(remarks).hasSize(1);
        assertThat(remarks.poll())
                .isEqualTo("At the lifeline " + lifeline.address()
                        + ", 127.0.0.1 sends invalid or too many requests, so its connection is closed.");
    }

    private static byte[] challenges(int count) {
        byte[] all = new byte[LifelineProof.CHALLENGE * count];
        for (int i = 0; i < count; i++) {
            System.arraycopy(challenge(i), 0, all, i * LifelineProof.CHALLENGE, LifelineProof.CHALLENGE);
        }
        return all;
    }

    @Test
    void who_does_not_wait_for_an_answer_gets_one_after_another_but_not_too_many() throws IOException {
        Socket hasty = dial();
        hasty.getOutputStream().write(challenges(20));
        for (int i = 0; i < 20; i++) {
            assertThat(hasty.getInputStream().readNBytes(LifelineProof.ANSWER))
                    .isEqualTo(LifelineProof.answer(
                            instanceId, LifelineProof.socket(lifeline.address()), own(hasty), challenge(i)));
        }

        Socket flood = dial();
        flood.getOutputStream().write(challenges(40 * LifelineVisitor.CHALLENGES_A_SECOND));
        assertThat(endAfterAnswers(flood)).isLessThan(40 * LifelineVisitor.CHALLENGES_A_SECOND);
        assertThat(answers(dial(), instanceId, 1)).isTrue();
    }

    private static int endAfterAnswers(Socket socket) throws IOException {
        int bytes = 0;
        try {
            while (socket.getInputStream().read() >= 0) {
                bytes++;
            }
        } catch (SocketException e) {
            assertThat(e).hasMessageContaining("reset");
        }
        return bytes / LifelineProof.ANSWER;
    }

    /** Closed with unread bytes, a connection ends by a reset. */
    private static boolean endOf(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException e) {
            return String.valueOf(e.getMessage()).contains("reset");
        }
    }

    @Test
    void a_peer_with_too_many_connections_has_the_newest_closed_and_the_others_go_on() throws Exception {
        List<Socket> kept = new ArrayList<>();
        for (int i = 0; i < Lifeline.CONNECTIONS_OF_A_PEER; i++) {
            kept.add(dial());
            assertThat(answers(kept.get(i), instanceId, 1)).isTrue();
        }
        assertThat(endOf(dial())).isTrue();
        for (Socket each : kept) {
            assertThat(answers(each, instanceId, 1)).isTrue();
        }
        assertThat(remarks.poll(TIMEOUT, TimeUnit.MILLISECONDS)).contains("has too many connections");

        kept.get(0).close();
        Socket next = dial();
        while (!isKept(next)) {
            next = dial(); // the end of the other one may not have been seen
        }
    }

    @Test
    void slow_connections_make_room_for_a_standby_and_push_none_out() throws Exception {
        Socket earlier = dial();
        assertThat(answers(earlier, instanceId, 1)).isTrue();
        for (int i = 0; i < 2 * Lifeline.CONNECTIONS_OF_A_PEER; i++) {
            dial();
        }

        assertThat(isKept(dial())).isTrue();
        assertThat(isKept(earlier)).isTrue();
    }

    private boolean isKept(Socket socket) {
        try {
            return answers(socket, instanceId, 1);
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void an_address_that_is_taken_is_refused_with_the_remedy() {
        assertThatThrownBy(() -> Lifeline.open(instanceId, lifeline.address(), remarks::add, reached -> {}))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("Highlander can't listen at " + lifeline.address() + ": ")
                .hasMessageContaining("each highlander needs one of its own");
    }

    @Test
    void an_address_of_another_machine_is_refused() {
        assertThatThrownBy(() ->
                        Lifeline.open(instanceId, ListenAddress.parse("192.0.2.1:0"), remarks::add, reached -> {}))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("192.0.2.1:0", "no such address");
    }

    /** Another process that listens, starts a child, and says where. */
    static final class Listener {
        private Listener() {}

        public static void main(String[] args) throws Exception {
            Lifeline lifeline = Lifeline.open(ProcessInstanceId.parse(args[0]), ANY_PORT, remark -> {}, reached -> {});
            Process child = new ProcessBuilder("sleep", "1000").inheritIO().start();
            System.out.println(lifeline.address() + " " + child.pid());
            new CountDownLatch(1).await();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("thorough")
    void a_killed_process_is_refused_though_its_child_lives_and_a_frozen_one_is_not() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Listener.class.getName(),
                        instanceId.hex())
                .redirectError(LogOfFailures.ofChild())
                .start();
        ProcessHandle child = null;
        try (BufferedReader out =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            String[] words = out.readLine().split(" ", -1);
            InetSocketAddress where = LifelineProof.socket(ListenAddress.parse(words[0]));
            child = ProcessHandle.of(Long.parseLong(words[1])).orElseThrow();
            Socket socket = dial(where);
            assertThat(answers(socket, instanceId, 1)).isTrue();

            signal("STOP", process.pid());
            Path stat = Path.of("/proc/" + process.pid() + "/stat");
            Await.until(() -> Files.readString(stat).contains(") T "));
            socket.getOutputStream().write(challenge(2));
            Socket whileFrozen = dial(where);
            whileFrozen.getOutputStream().write(challenge(3));
            whileFrozen.setSoTimeout(200);
            assertThatThrownBy(() -> whileFrozen.getInputStream().read())
                    .as("neither an answer nor an end")
                    .isInstanceOf(SocketTimeoutException.class);

            process.destroyForcibly().waitFor();
            assertThat(child.isAlive()).isTrue();
            assertThatThrownBy(() -> dial(where)).isInstanceOf(ConnectException.class);
        } finally {
            process.destroyForcibly();
            if (child != null) {
                child.destroyForcibly();
            }
        }
    }

    private static void signal(String name, long pid) throws Exception {
        assertThat(new ProcessBuilder("env", "LC_ALL=C", "kill", "-" + name, Long.toString(pid))
                        .inheritIO()
                        .start()
                        .waitFor())
                .isZero();
    }
}
