package dev.highlander.cluster;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.jgroups.JChannel;
import org.jgroups.protocols.pbcast.GMS;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * During a merge, JGroups forgets that a member wants to leave. The others noticed the end of such a node seconds later,
 * like that of a silent one.
 */
class UnheardLeaveTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();

    /** With these times, silence is never noticed. */
    private static final Timings BLIND = new Timings(
            Duration.ofHours(5),
            Duration.ofHours(1),
            Duration.ofMillis(300),
            Duration.ofMillis(100),
            Duration.ofMillis(300),
            Duration.ofMillis(1000));

    private final String cluster = "leave-" + UUID.randomUUID();
    private final List<JChannel> channels = new ArrayList<>();

    @AfterEach
    void closeAll() {
        channels.forEach(JChannel::close);
    }

    private JChannel join(List<InetSocketAddress> all, int index) throws Exception {
        JChannel channel = Stack.channel(
                "node-" + index,
                Stack.tcp(HERE, all.get(index).getPort(), 0, Stack.list(all)),
                null,
                BLIND,
                problem -> {});
        channels.add(channel);
        return channel.connect(cluster);
    }

    @Test
    void whoever_is_gone_is_noticed_at_once() throws Exception {
        List<InetSocketAddress> all = FreePorts.of(2).stream()
                .map(port -> new InetSocketAddress(HERE, port))
                .toList();
        JChannel leaving = join(all, 0);
        JChannel staying = join(all, 1);
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> leaving.getView().size() == 2 && staying.getView().size() == 2);
        ((GMS) leaving.getProtocolStack().findProtocol(GMS.class))
                .getViewHandler()
                .suspend();

        leaving.close();

        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> staying.getView().size() == 1);
    }
}
