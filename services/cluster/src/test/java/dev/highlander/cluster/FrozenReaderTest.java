package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.stack.IpAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * A member freezes with a thousand keys under way to it. Neither its coordinator nor the next view may wait until that member reads
 * again.
 */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class FrozenReaderTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final int LENGTH = 60_000;

    private ServerSocket frozen;
    private Address address;
    private JChannel channel;
    private Connections connections;

    @BeforeEach
    void open() throws Exception {
        frozen = new ServerSocket(0, 10, HERE);
        address = new IpAddress(HERE, frozen.getLocalPort());
        int port = FreePorts.one();
        channel = Stack.channel(
                "node",
                Stack.tcp(HERE, port, 0, Stack.list(List.of(new InetSocketAddress(HERE, port)))),
                null,
                Loopback.FAST,
                problem -> {});
        channel.connect("frozen-" + UUID.randomUUID());
        connections = (Connections) channel.getProtocolStack().getTransport();
    }

    @AfterEach
    void close() throws IOException {
        frozen.close();
        channel.close();
    }

    private interface Work {
        void run() throws Exception;
    }

    private static void returns(String what, Work work) throws InterruptedException {
        CountDownLatch returned = new CountDownLatch(1);
        Thread thread = new Thread(() -> {
            try {
                work.run();
                returned.countDown();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
        thread.setDaemon(true);
        thread.start();
        assertThat(returned.await(120, TimeUnit.SECONDS)).as(what).isTrue();
    }

    /** Reads one message and then nothing more. */
    private Socket freeze() throws IOException {
        Socket socket = frozen.accept();
        InputStream in = socket.getInputStream();
        for (int i = 0; i < LENGTH; i++) {
            assertThat(in.read()).isNotNegative();
        }
        return socket;
    }

    @Test
    void nobody_waits_for_who_reads_nothing() throws Exception {
        byte[] message = new byte[LENGTH];
        connections.send(address, message, 0, LENGTH);
        try (Socket socket = freeze()) {
            returns("sending more than there is room for", () -> {
                for (int i = 0; i < 300; i++) {
                    connections.send(address, message, 0, LENGTH);
                }
            });
            returns("a view without it", () -> connections.retainAll(List.of()));
            returns("the connection", () -> {
                try (InputStream in = socket.getInputStream()) {
                    in.transferTo(OutputStream.nullOutputStream());
                } catch (IOException e) {
                    // The connection is reset.
                }
            });
        }
    }

    /** All messages pass through one queue of the bundler, in the order in which they are sent. */
    @Test
    void a_later_message_reaches_another_member() throws Exception {
        try (ServerSocket healthy = new ServerSocket(0, 10, HERE)) {
            Address other = new IpAddress(HERE, healthy.getLocalPort());
            byte[] message = new byte[LENGTH];

            returns("the message to the other member", () -> {
                for (int i = 0; i < 300; i++) {
                    connections.down(new BytesMessage(address, message));
                }
                connections.down(new BytesMessage(other, message));
                try (Socket socket = healthy.accept()) {
                    assertThat(socket.getInputStream().readNBytes(LENGTH)).hasSize(LENGTH);
                }
            });
        }
    }

    @Test
    void a_member_that_leaves_does_not_wait_for_the_frozen_one() throws Exception {
        byte[] message = new byte[LENGTH];
        connections.send(address, message, 0, LENGTH);
        Socket socket = freeze();
        try {
            returns("leaving", () -> {
                for (int i = 0; i < 300; i++) {
                    connections.send(address, message, 0, LENGTH);
                }
                channel.close();
            });
        } finally {
            socket.close();
        }
    }
}
