package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.cluster.internal.jgroups.ListDiscovery;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.JChannel;
import org.jgroups.protocols.DISCARD;
import org.jgroups.protocols.TCPPING;
import org.jgroups.stack.IpAddress;
import org.jgroups.stack.ProtocolStack;
import org.jgroups.util.Util;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each pod has a new address, so a node that stays must forget those that have left. */
@Tag("thorough")
class FormerMembersTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A message is longer than the greeting that opens its connection, so a read of this many bytes has to wait for it. */
    private static final int LENGTH = 1000;

    private final String cluster = "former-" + UUID.randomUUID();
    private final List<Integer> ports = FreePorts.of(3);
    private final List<JChannel> channels = new ArrayList<>();

    @AfterEach
    void closeAll() {
        channels.forEach(JChannel::close);
    }

    @Test
    void no_buffer_stays_for_an_address_that_has_got_a_message() throws Exception {
        JChannel node = join(0);
        WeakReference<Address> address = sendTo(node, new IpAddress(HERE, ports.get(2)));

        await().atMost(TIMEOUT).until(() -> {
            join(1).close(); // the transport drops its own traces at the next view
            System.gc();
            return address.get() == null;
        });
    }

    private static WeakReference<Address> sendTo(JChannel node, Address address) {
        node.getProtocolStack().getTransport().down(new EmptyMessage(address));
        return new WeakReference<>(address);
    }

    @Test
    void a_view_closes_their_connections_but_not_that_of_a_node_that_joins_just_after_it() throws Exception {
        Connections connections = (Connections) join(0).getProtocolStack().getTransport();
        try (ServerSocket former = new ServerSocket(0, 1, HERE);
                ServerSocket joining = new ServerSocket(0, 1, HERE);
                Socket ofFormer = connect(connections, former)) {
            connections.retainAll(List.of());
            try (Socket ofJoining = connect(connections, joining)) {
                ofFormer.getInputStream().transferTo(OutputStream.nullOutputStream());

                connections.send(new IpAddress(HERE, joining.getLocalPort()), new byte[LENGTH], 0, LENGTH);

                assertThat(ofJoining.getInputStream().readNBytes(LENGTH)).hasSize(LENGTH);
            }
        }
    }

    private static Socket connect(Connections connections, ServerSocket peer) throws IOException {
        connections.send(new IpAddress(HERE, peer.getLocalPort()), new byte[LENGTH], 0, LENGTH);
        Socket socket = peer.accept();
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        assertThat(socket.getInputStream().readNBytes(LENGTH)).hasSize(LENGTH);
        return socket;
    }

    @Test
    void old_addresses_are_forgotten_but_a_split_heals_without_a_listed_node() throws Exception {
        JChannel listed = join(0);
        List<JChannel> both = List.of(join(1), join(2));
        awaitMembers(both, 3);
        for (JChannel node : both) {
            TCPPING search = node.getProtocolStack().findProtocol(TCPPING.class);
            for (int pod = 1; pod < ListDiscovery.MAX_FORMER + 5; pod++) {
                search.discoveryRequestReceived(
                        Util.createRandomAddress(), "pod", new IpAddress("127.2.0." + pod, ports.get(0)));
            }
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(search.getDynamicHostList().split(",", -1))
                            .hasSizeLessThanOrEqualTo(ListDiscovery.MAX_FORMER + both.size()));
        }
        listed.close();
        awaitMembers(both, 2);

        DISCARD cut = new DISCARD().discardAll(true).setAddress(both.get(0).getAddress());
        both.get(0).getProtocolStack().insertProtocol(cut, ProtocolStack.Position.ABOVE, Connections.class);
        awaitMembers(both, 1);
        cut.discardAll(false);

        awaitMembers(both, 2);
    }

    private JChannel join(int index) throws Exception {
        List<InetSocketAddress> peers = List.of(new InetSocketAddress(HERE, ports.get(0)));
        JChannel channel = Stack.channel(
                "node-" + index,
                Stack.tcp(HERE, ports.get(index), 0, Stack.list(peers)),
                null,
                Loopback.FAST,
                problem -> {});
        channels.add(channel);
        return channel.connect(cluster);
    }

    private static void awaitMembers(List<JChannel> nodes, int count) {
        await().atMost(TIMEOUT)
                .until(() -> nodes.stream().allMatch(node -> node.getView().size() == count));
    }
}
