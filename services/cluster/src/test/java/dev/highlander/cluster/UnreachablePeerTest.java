package dev.highlander.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.jgroups.protocols.TCP;
import org.jgroups.stack.Protocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages to other members must not wait for the connection to an unreachable one, or the cluster falls apart. */
@Tag("thorough")
class UnreachablePeerTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();

    private final String cluster = "unreachable-" + UUID.randomUUID();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<InetSocketAddress> peers = new ArrayList<>();

    /** An address that does not even refuse a connection, because its queue is full. */
    @BeforeEach
    void findAddresses() throws IOException {
        ServerSocket silent = new ServerSocket(0, 1, HERE);
        opened.add(silent);
        peers.add(new InetSocketAddress(HERE, silent.getLocalPort()));
        boolean answers = true;
        while (answers) {
            Socket socket = new Socket();
            opened.add(socket);
            try {
                socket.connect(peers.get(0), 200);
            } catch (SocketTimeoutException e) {
                answers = false;
            }
        }
        FreePorts.of(2).forEach(port -> peers.add(new InetSocketAddress(HERE, port)));
    }

    @AfterEach
    void closeAll() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    private ClusterLocks open(int index) {
        ClusterLocks locks = ClusterLocks.builder()
                .transport(() -> {
                    List<Protocol> tcp = Stack.tcp(HERE, peers.get(index).getPort(), 0, Stack.list(peers));
                    ((TCP) tcp.get(0))
                            .setSockConnTimeout((int) Duration.ofHours(1).toMillis());
                    return tcp;
                })
                .timings(Loopback.FAST)
                .join(cluster);
        opened.add(locks);
        return locks;
    }

    @Test
    void who_does_not_answer_keeps_nobody_else_waiting() {
        ClusterLocks one = open(1);
        ClusterLocks other = open(2);

        Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> one.members() == 2 && other.members() == 2);
    }
}
