package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.testlog.LogOfFailures;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With {@code -DsocksProxyHost}, the driver leaves it to the proxy to find the server. */
@Tag("thorough")
final class SocksProxyTest {
    /** Another process, since the setting is for all connections of a JVM. */
    static final class Node {
        private Node() {}

        public static void main(String[] args) throws Exception {
            try (PostgresLocks locks = PostgresLocks.connect(args[0])) {
                Nodes.awaitReady(locks);
            }
        }
    }

    @Test
    void a_node_connects_through_the_proxy_of_its_jvm() throws Exception {
        PostgresServer server = PostgresServer.shared(18);
        try (ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            start(() -> {
                while (true) {
                    Socket client = proxy.accept();
                    start(() -> serve(client, server.port()));
                }
            });
            Process node = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-DsocksProxyHost=127.0.0.1",
                            "-DsocksProxyPort=" + proxy.getLocalPort(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            Node.class.getName(),
                            server.url().replaceFirst("//[^/]*/", "//known-to-the-proxy.invalid/"))
                    .redirectOutput(LogOfFailures.ofChild())
                    .redirectError(LogOfFailures.ofChild())
                    .start();
            try {
                assertThat(node.waitFor(120, TimeUnit.SECONDS)).isTrue();
                assertThat(node.exitValue()).isZero();
            } finally {
                node.destroyForcibly();
            }
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void start(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException e) {
                        // Closed at the end of the test.
                    }
                },
                "socks-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    /** Answers as SOCKS 5 does without a log-in, and takes each name for that of the server. */
    private static void serve(Socket client, int port) throws IOException {
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), port)) {
            DataInputStream in = new DataInputStream(client.getInputStream());
            OutputStream out = client.getOutputStream();
            in.readByte();
            in.skipNBytes(in.readUnsignedByte()); // the ways to log in
            out.write(new byte[] {5, 0});
            in.skipNBytes(4);
            in.skipNBytes(in.readUnsignedByte() + 2); // the name and the port
            out.write(new byte[] {5, 0, 0, 1, 0, 0, 0, 0, 0, 0});
            start(() -> in.transferTo(server.getOutputStream()));
            server.getInputStream().transferTo(out);
        }
    }
}
