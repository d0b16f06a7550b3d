package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.testlog.LogOfFailures;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A reader that waits for a silent server, and is woken, answered or cut off. */
class WakeableSocketTest {
    private static final int WAKES = 5000;
    private static final int CLOSES = 2000;

    private ServerSocket listening;
    private WakeableSocket socket;
    private Socket server;

    @BeforeEach
    void connect() throws IOException {
        listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        socket = new WakeableSocket();
        socket.connect(listening.getLocalSocketAddress());
        socket.setSoTimeout(60_000);
        server = listening.accept();
    }

    @AfterEach
    void close() throws IOException {
        server.close();
        socket.close();
        listening.close();
    }

    /** A reader whose wake-up is lost waits for longer than this test. */
    @Test
    void no_wake_up_is_lost_at_whatever_moment_it_comes() throws Exception {
        socket.mayBeWoken(true);
        Semaphore woken = new Semaphore(0);
        CompletableFuture<Void> reader = reading(in -> {
            for (int i = 0; i < WAKES; i++) {
                assertThatThrownBy(in::read).isInstanceOf(SocketTimeoutException.class);
                woken.release();
            }
        });
        for (int i = 0; i < WAKES; i++) {
            socket.wake();
            assertThat(woken.tryAcquire(20, TimeUnit.SECONDS))
                    .as("wake-up %s", i)
                    .isTrue();
        }
        reader.get(120, TimeUnit.SECONDS);
    }

    @Test
    void a_wake_up_in_the_middle_of_a_statement_is_kept_for_the_next_wait() throws Exception {
        CompletableFuture<Void> reader = reading(in -> {
            assertThat(in.read()).isEqualTo('a');
            socket.mayBeWoken(true);
            assertThatThrownBy(in::read).isInstanceOf(SocketTimeoutException.class);
        });
        socket.wake();
        server.getOutputStream().write('a');
        reader.get(120, TimeUnit.SECONDS);
    }

    @Test
    void a_woken_reader_reads_on_what_comes_then() throws Exception {
        socket.mayBeWoken(true);
        CompletableFuture<Void> first = new CompletableFuture<>();
        CompletableFuture<Void> reader = reading(in -> {
            assertThatThrownBy(in::read).isInstanceOf(SocketTimeoutException.class);
            first.complete(null);
            assertThat(in.readNBytes(3)).containsExactly('a', 'b', 'c');
        });
        socket.wake();
        first.get(120, TimeUnit.SECONDS);
        server.getOutputStream().write(new byte[] {'a', 'b', 'c'});
        reader.get(120, TimeUnit.SECONDS);
    }

    @Test
    void a_reader_is_ended_by_a_close() throws Exception {
        CompletableFuture<Void> reader =
                reading(in -> assertThatThrownBy(in::read).isInstanceOf(SocketException.class));
        socket.close();
        reader.get(120, TimeUnit.SECONDS);
        socket.wake();
        assertThat(socket.isClosed()).isTrue();
    }

    /** Both ends learn of a new connection at the same time, so some closes fall into the last steps of connecting. */
    @Test
    @Tag("thorough")
    void a_close_while_connecting_succeeds_and_the_driver_gets_an_io_exception() throws Exception {
        listening.setSoTimeout(120_000);
        for (int i = 0; i < CLOSES; i++) {
            socket.close();
            socket = new WakeableSocket();
            CompletableFuture<Void> driver = reading(in -> assertThatThrownBy(() -> {
                        socket.connect(listening.getLocalSocketAddress());
                        in.read();
                    })
                    .isInstanceOf(IOException.class));
            try (Socket accepted = listening.accept()) {
                accepted.setSoLinger(true, 0); // leaves no port in TIME_WAIT
                socket.close();
                driver.get(120, TimeUnit.SECONDS);
            }
            assertThat(socket.isClosed()).isTrue();
        }
    }

    /** A selector does not wait on an interrupted thread, so its reader would take a whole core. */
    @Test
    void an_interrupted_reader_waits_as_others_do_and_is_interrupted_afterwards() throws Exception {
        CompletableFuture<Thread> reader = new CompletableFuture<>();
        CompletableFuture<Void> read = reading(in -> {
            Thread.currentThread().interrupt();
            reader.complete(Thread.currentThread());
            assertThat(in.read()).isEqualTo('a');
            assertThat(Thread.interrupted()).isTrue();
        });
        Thread thread = reader.get(120, TimeUnit.SECONDS);
        await().atMost(120, TimeUnit.SECONDS).until(() -> !thread.isInterrupted());
        server.getOutputStream().write('a');
        read.get(120, TimeUnit.SECONDS);
    }

    @Test
    void a_timeout_holds() throws Exception {
        socket.setSoTimeout(20);
        assertThatThrownBy(socket.getInputStream()::read)
                .isInstanceOf(SocketTimeoutException.class)
                .hasMessageContaining("20 ms");
    }

    /** The driver ignores such a timeout, and would take what comes later for the beginning of something else. */
    @Test
    void a_timeout_in_the_middle_of_a_message_ends_the_connection_and_one_between_messages_does_not() {
        socket.setSoTimeout(20);
        socket.mayBeWoken(true);
        assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
        assertThat(socket.isClosed()).isFalse();

        socket.setSoTimeout(0); // as the driver does once the first byte is there
        socket.wake();
        assertThatThrownBy(socket.getInputStream()::read)
                .isInstanceOf(SocketTimeoutException.class)
                .hasMessageContaining("20 ms");
        assertThat(socket.isClosed()).isTrue();
    }

    @Test
    void a_timeout_holds_for_a_writer_whose_peer_takes_nothing() {
        socket.setSoTimeout(50);
        assertThatThrownBy(() -> socket.getOutputStream().write(new byte[64 << 20]))
                .isInstanceOf(SocketTimeoutException.class);
    }

    /** Another process, since none of its neighbours can do without files: all but one are taken, and a socket needs more. */
    static final class LastFile {
        private LastFile() {}

        public static void main(String[] args) throws IOException {
            new WakeableSocket().close(); // its classes are files, too
            List<InputStream> taken = new ArrayList<>();
            try {
                while (true) {
                    taken.add(new FileInputStream("/dev/null"));
                }
            } catch (IOException full) {
                taken.remove(0).close();
            }
            try {
                new WakeableSocket().close();
                System.exit(3);
            } catch (IOException full) {
                taken.add(new FileInputStream("/dev/null"));
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void one_that_can_not_be_made_for_want_of_files_keeps_none() throws Exception {
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n 256; exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LastFile.class.getName())
                .redirectError(LogOfFailures.ofChild())
                .start();
        try {
            assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** What a reader does. */
    private interface Reading {
        void from(InputStream in) throws Exception;
    }

    private CompletableFuture<Void> reading(Reading what) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        what.from(socket.getInputStream());
                        done.complete(null);
                    } catch (Throwable t) {
                        done.completeExceptionally(t);
                    }
                },
                "reader");
        thread.setDaemon(true);
        thread.start();
        return done;
    }
}
