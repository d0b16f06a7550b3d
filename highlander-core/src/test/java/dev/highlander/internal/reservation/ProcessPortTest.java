package dev.highlander.internal.reservation;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.highlander.WhenStuck;
import dev.highlander.internal.singleton.JvmHalt;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.net.URISyntaxException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The proof of a death, on the real kernel. A folder stands in for {@code /proc} where a test needs another machine. */
@EnabledOnOs(OS.LINUX)
@SuppressWarnings("AddressSelection") // the port is bound to exactly this address
class ProcessPortTest {
    private static final String BOOT = "sys/kernel/random/boot_id";
    private static final String HOST = "sys/kernel/hostname";
    private static final String NETWORK = "self/ns/net";

    @TempDir
    Path proc;

    @BeforeEach
    void describeMachine() throws IOException {
        for (String file : List.of(BOOT, HOST, NETWORK)) {
            set(file, "first");
        }
    }

    private void set(String file, String value) throws IOException {
        Path path = proc.resolve(file);
        Files.createDirectories(path.getParent());
        Files.deleteIfExists(path);
        if (file.equals(NETWORK)) {
            Files.createSymbolicLink(path, Path.of(value));
        } else {
            Files.writeString(path, value + "\n");
        }
    }

    @Test
    void the_port_is_bound_until_its_last_user_has_released_it() {
        ProcessPort port = new ProcessPort();
        String fingerprint = port.acquire();
        assertThat(port.acquire()).isEqualTo(fingerprint);

        port.release();
        assertThat(port.isReleased(fingerprint)).isFalse();
        port.release();
        assertThat(port.isReleased(fingerprint)).isTrue();
    }

    @Test
    void nothing_listens_on_the_port() {
        ProcessPort port = new ProcessPort();
        int number = numberOf(port.acquire());

        assertThatExceptionOfType(ConnectException.class).isThrownBy(() -> new Socket("127.0.0.1", number).close());
        port.release();
    }

    @ParameterizedTest
    @ValueSource(strings = {BOOT, HOST, NETWORK})
    void a_free_port_proves_nothing_elsewhere_and_each_bind_asks_where_it_is(String file) throws IOException {
        ProcessPort port = new ProcessPort(proc);
        String before = port.acquire();
        port.release();
        assertThat(port.isReleased(before)).isTrue();

        set(file, "second");

        assertThat(port.isReleased(before)).isFalse();
        assertThat(port.acquire()).isNotEmpty().doesNotEndWith(before.substring(before.indexOf('.')));
        port.release();
    }

    @ParameterizedTest
    @ValueSource(strings = {BOOT, HOST, NETWORK})
    void a_system_that_hides_a_part_of_its_identity_gives_no_fingerprint(String file) throws IOException {
        Files.delete(proc.resolve(file));
        assertThat(new ProcessPort(proc).acquire()).isEmpty();

        Files.createFile(proc.resolve(file));
        assertThat(new ProcessPort(proc).acquire()).isEmpty();
    }

    @Test
    void a_system_that_allows_a_second_bind_gives_no_fingerprint_and_keeps_no_socket() {
        List<SocketChannel> sockets = new ArrayList<>();
        ProcessPort port = new ProcessPort() {
            @Override
            SocketChannel bind(int number) throws IOException {
                SocketChannel socket = SocketChannel.open().setOption(StandardSocketOptions.SO_REUSEADDR, true);
                sockets.add(socket);
                return socket.bind(new InetSocketAddress("127.0.0.1", number));
            }
        };

        assertThat(port.acquire()).isEmpty();
        assertThat(sockets).hasSize(2).noneMatch(SocketChannel::isOpen);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x", "0", "-1", "65536", "99999999999"})
    void a_damaged_port_proves_nothing(String number) {
        ProcessPort port = new ProcessPort();
        String fingerprint = port.acquire();
        port.release();

        assertThat(port.isReleased(number)).isFalse();
        assertThat(port.isReleased(number + fingerprint.substring(fingerprint.indexOf('.'))))
                .isFalse();
    }

    @Test
    void probes_of_one_port_do_not_disturb_each_other() {
        ProcessPort port = new ProcessPort();
        String fingerprint = port.acquire();
        port.release();

        assertThat(IntStream.range(0, 500).parallel().allMatch(any -> new ProcessPort().isReleased(fingerprint)))
                .isTrue();
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"kill", "halt"})
    void another_process_keeps_its_port_until_it_is_dead_even_if_it_is_frozen(String end) throws Exception {
        Process holder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.net.preferIPv6Addresses=true",
                        "-cp",
                        folderOf(ProcessPort.class) + File.pathSeparator + folderOf(Holder.class),
                        Holder.class.getName())
                .start();
        try {
            String fingerprint = holder.inputReader(US_ASCII).readLine();
            ProcessPort port = new ProcessPort();
            assertThat(port.isReleased(fingerprint)).isFalse();

            if (end.equals("halt")) {
                holder.getOutputStream().close();
                assertThat(holder.waitFor()).isEqualTo(WhenStuck.EXIT_STATUS);
            } else {
                assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + holder.pid())
                                .start()
                                .waitFor())
                        .isZero();
                assertThat(port.isReleased(fingerprint)).isFalse();
                holder.destroyForcibly().waitFor();
            }

            assertThat(port.isReleased(fingerprint)).isTrue();
        } finally {
            holder.destroyForcibly();
        }
    }

    /** Drops its port for the garbage collector, prints the fingerprint, and halts when its input ends. */
    static final class Holder {
        private Holder() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            String fingerprint = new ProcessPort().acquire();
            System.gc();
            System.out.println(fingerprint);
            var _ = System.in.read();
            JvmHalt.real().now();
            Thread.currentThread().join();
        }
    }

    private static int numberOf(String fingerprint) {
        return Integer.parseInt(fingerprint.substring(0, fingerprint.indexOf('.')));
    }

    private static Path folderOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
