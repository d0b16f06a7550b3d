package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An application may set system properties of JGroups for a channel of its own. They must not move a cluster to another address, where
 * it would be reachable without a secret.
 */
@Tag("thorough")
class SystemPropertiesTest {
    private static final Map<String, String> THEIRS = Map.of(
            "jgroups.bind_addr", "127.0.0.9",
            "jgroups.bind_port", "1",
            "jgroups.external_addr", "127.0.0.9",
            "jgroups.external_port", "1",
            "jgroups.tcp.client_bind_addr", "127.0.0.9",
            "jgroups.tcpping.initial_hosts", "127.0.0.9[1]",
            "jgroups.dns.dns_record_type", "A",
            "jgroups.dns.dns_query", "invalid");

    private final String cluster = "settings-" + UUID.randomUUID();
    private final List<ClusterLocks> opened = new ArrayList<>();

    @AfterEach
    void closeAll() {
        opened.forEach(ClusterLocks::close);
        THEIRS.keySet().forEach(System::clearProperty);
    }

    private static void connect(String address, int port) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), 10_000);
        }
    }

    private void openBoth(ClusterBuilder one, ClusterBuilder other) {
        THEIRS.forEach(System::setProperty);
        for (ClusterBuilder each : List.of(one, other)) {
            opened.add(each.timings(Loopback.FAST).join(cluster));
        }
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> opened.stream().allMatch(locks -> locks.members() == 2));
    }

    @Test
    void a_cluster_is_where_the_program_says_whatever_system_properties_jgroups_has() throws Exception {
        int port = FreePorts.one();
        List<String> peers = List.of("127.0.0.2:" + port, "127.0.0.3:" + port);

        openBoth(
                ClusterLocks.builder().bind(peers.get(0)).peers(peers),
                ClusterLocks.builder().bind(peers.get(1)).peers(peers));

        connect("127.0.0.2", port);
        assertThatThrownBy(() -> connect("127.0.0.9", port)).isInstanceOf(IOException.class);
    }

    @Test
    void names_are_looked_up_as_the_program_says_whatever_system_properties_jgroups_has() throws Exception {
        int port = FreePorts.one();
        InetAddress[] both = {InetAddress.getByName("127.0.0.2"), InetAddress.getByName("127.0.0.3")};

        openBoth(
                ClusterLocks.builder()
                        .bind("127.0.0.2:" + port)
                        .dns("nodes:" + port)
                        .lookup(name -> both),
                ClusterLocks.builder()
                        .bind("127.0.0.3:" + port)
                        .dns("nodes:" + port)
                        .lookup(name -> both));
    }
}
