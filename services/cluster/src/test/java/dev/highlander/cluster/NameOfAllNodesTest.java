package dev.highlander.cluster;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The copies of a service in Docker Compose share one name, which was given as the peer. Each node used the first address of
 * the name, which was its own, and ran a copy.
 */
class NameOfAllNodesTest {
    private final String cluster = "name-" + UUID.randomUUID();
    private final int port = FreePorts.one();
    private final List<ClusterLocks> opened = new ArrayList<>();

    @AfterEach
    void closeAll() {
        opened.forEach(ClusterLocks::close);
    }

    private void start(String own, String other) throws Exception {
        InetAddress[] ownFirst = {InetAddress.getByName(own), InetAddress.getByName(other)};
        opened.add(ClusterLocks.builder()
                .bind(own + ":" + port)
                .peers("relay:" + port)
                .lookup(name -> ownFirst)
                .timings(Loopback.FAST)
                .join(cluster));
    }

    @Test
    void nodes_that_share_the_name_of_their_peer_find_each_other() throws Exception {
        start("127.0.0.2", "127.0.0.3");
        start("127.0.0.3", "127.0.0.2");

        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> opened.stream().allMatch(locks -> locks.members() == 2));
    }
}
