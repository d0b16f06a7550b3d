package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Condition;
import dev.highlander.lock.Node;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.jgroups.JChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A mistake that leads to a second cluster is logged once, with a remedy. */
@Tag("thorough")
@Isolated("reads the log")
class ClusterAlarmsTest {
    private final String cluster = "alarms-" + UUID.randomUUID();
    private final List<Integer> ports = FreePorts.of(2);
    private final LoggedWarnings alarms = new LoggedWarnings("dev.highlander.cluster");
    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        alarms.close();
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private ClusterLocks open() {
        ClusterLocks locks = open(0);
        opened.add(locks);
        return locks;
    }

    private ClusterLocks open(int index) {
        return ClusterLocks.builder()
                .bind("127.0.0.1:" + ports.get(index))
                .peers("127.0.0.1:" + ports.get(0), "127.0.0.1:" + ports.get(1))
                .timings(Loopback.PATIENT)
                .node(Node.named("node-" + index))
                .join(cluster);
    }

    private long of(String code) {
        return alarms.texts.stream()
                .filter(alarm -> alarm.contains("[" + code + "]"))
                .count();
    }

    private void awaitAlarm(String code) {
        Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> of(code) > 0);
    }

    @Test
    void a_node_whose_discovery_finds_nobody_says_so_in_its_condition_too() {
        ClusterLocks locks = ClusterLocks.builder()
                .bind("127.0.0.1:" + ports.get(0))
                .discovery(() -> Stack.list(List.of()))
                .timings(Loopback.PATIENT)
                .join(cluster);
        opened.add(locks);

        awaitCondition(locks, "ALONE");

        assertThat(of("ALONE")).isEqualTo(1);
        assertThat(alarms.texts)
                .as("a loopback address")
                .anyMatch(alarm -> alarm.contains(ports.get(0) + ", which other machines can't reach"));
    }

    @Test
    void a_node_says_that_it_is_alone_until_a_peer_comes_and_again_when_that_has_left() {
        ClusterLocks stays = open();
        awaitCondition(stays, "ALONE");
        assertThat(of("ALONE")).isEqualTo(1);
        assertThat(alarms.texts).anyMatch(alarm -> alarm.contains("127.0.0.1:" + ports.get(1)));
        try (ClusterLocks passes = open(1)) {
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> passes.members() == 2);
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> stays.condition().equals(Condition.ready()));
        }

        awaitCondition(stays, "ALONE");
    }

    private static void awaitCondition(ClusterLocks locks, String code) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> locks.condition()
                        .problem()
                        .filter(problem -> problem.code().equals(code))
                        .isPresent());
    }

    @Test
    void a_member_with_another_version_of_the_protocol_is_named() throws Exception {
        ClusterLocks locks = open();
        Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> locks.members() == 1);
        InetAddress here = InetAddress.getLoopbackAddress();
        JChannel later = Stack.channel(
                "later",
                Stack.tcp(here, ports.get(1), 0, Stack.list(List.of(new InetSocketAddress(here, ports.get(0))))),
                null,
                Loopback.PATIENT,
                problem -> {});
        opened.add(later);
        later.connect(cluster);

        byte[] foreign = {'H', 'L', WireFormat.VERSION + 1, 1};
        // On a busy machine it may begin a cluster of its own first. Nobody gets what it sends there.
        Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> {
            later.send(null, foreign);
            return of("FOREIGN_MESSAGE") > 0;
        });
        later.send(null, foreign);
        assertThat(alarms.texts)
                .filteredOn(alarm -> alarm.contains("FOREIGN_MESSAGE"))
                .hasSize(1)
                .allMatch(alarm -> alarm.contains("version " + (WireFormat.VERSION + 1)));
    }

    /** The filter that splits this network stands above the check for a second cluster. */
    @Test
    void two_clusters_of_one_name_that_hear_each_other_and_do_not_become_one_are_named() {
        Loopback network = new Loopback();
        List<ClusterLocks> both = new ArrayList<>();
        for (String name : List.of("north", "south")) {
            ClusterLocks locks = ClusterLocks.builder()
                    .transport(network.transport(name))
                    .timings(Loopback.withSilence(Duration.ofSeconds(8)))
                    .node(Node.named(name))
                    .join(cluster);
            opened.add(locks);
            both.add(locks);
            // Nodes that start together may have to merge, and a slow merge raises the alarm too early.
            Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> locks.members() > 0);
        }
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> both.stream().allMatch(locks -> locks.members() == 2));
        assertThat(of("SECOND_CLUSTER")).isZero();

        network.split(List.of("north"), List.of("south"));

        awaitAlarm("SECOND_CLUSTER");
        assertThat(alarms.texts).anyMatch(alarm -> alarm.contains("north") || alarm.contains("south"));
    }
}
