package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A visitor must be able to name the members that have not answered, including those that claim no key. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class VisitorAndSilentMembersTest {
    private final String cluster = "silent-" + UUID.randomUUID();
    private final List<Integer> ports = FreePorts.of(3);
    private final List<String> peers =
            ports.stream().map(port -> "127.0.0.1:" + port).toList();
    private final List<ClusterLocks> opened = new ArrayList<>();

    @AfterEach
    void closeAll() {
        opened.forEach(ClusterLocks::close);
    }

    private ClusterLocks join(int index, String name, Namespace namespace) {
        ClusterLocks locks = ClusterLocks.builder()
                .bind(peers.get(index))
                .peers(peers)
                .timings(Loopback.PATIENT)
                .namespace(namespace)
                .node(Node.named(name))
                .join(cluster);
        opened.add(locks);
        await(() -> assertThat(opened).allMatch(each -> each.members() == opened.size()));
        return locks;
    }

    /** Repeats after a failure too, because a busy machine may keep a member from answering in time. */
    private static void await(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptionsInstanceOf(LocksUnavailableException.class)
                .untilAsserted(assertion);
    }

    @Test
    void the_roster_has_each_process_of_the_namespace() {
        ClusterLocks member = join(0, "web", Namespace.DEFAULT);
        join(1, "web", Namespace.DEFAULT);
        join(2, "mail", new Namespace("other"));
        KeyDirectory ofVisitor = ClusterLocks.builder().peers(peers).keyDirectory(cluster);

        await(() -> assertThat(ofVisitor.roster().connected()).contains(List.of("web", "web")));
        await(() -> assertThat(member.keyDirectory().orElseThrow().roster().connected())
                .contains(List.of("web", "web")));
        assertThat(member.messages().orElseThrow().answerTime()).contains(Duration.ofSeconds(1));
    }

    @Test
    void the_roster_has_a_frozen_member() throws Exception {
        try (NodeProcess frozen = NodeProcess.startPatient(cluster, ports, 0)) {
            ClusterLocks member = ClusterLocks.builder()
                    .bind(peers.get(1))
                    .peers(peers)
                    .timings(Loopback.withSilence(Duration.ofMinutes(5)))
                    .node(Node.named("web"))
                    .join(cluster);
            opened.add(member);
            await(() -> assertThat(member.members()).isEqualTo(2));
            frozen.signal("STOP");
            KeyDirectory ofVisitor = ClusterLocks.builder().peers(peers).keyDirectory(cluster);

            await(() -> assertThat(ofVisitor.roster().connected()).contains(List.of("node-0", "web")));
        }
    }

    @Test
    void members_without_a_namespace_count_in_each_one_and_name_nobody() {
        assertThat(MemberNames.in(
                        new Namespace("orders"), Stream.of("1 old", "2 new [orders]", "3 new [mails]", "1 old")))
                .contains(List.of("new", "old"));
        assertThat(MemberNames.in(Namespace.DEFAULT, Stream.of())).isEqualTo(Optional.empty());
    }

    @Test
    void a_visitor_hears_its_own_texts_although_its_first_peer_is_frozen_and_the_next_one_leaves() throws Exception {
        ClusterLocks leaving = join(1, "leaving", Namespace.DEFAULT);
        join(2, "staying", Namespace.DEFAULT);
        try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            ClusterBuilder visitor =
                    ClusterLocks.builder().peers("127.0.0.1:" + frozen.getLocalPort(), peers.get(1), peers.get(2));

            await(() -> visitor.visit(cluster, Duration.ofSeconds(1), nodes -> {
                awaitEcho(nodes, "before");
                leaving.close();
                awaitEcho(nodes, "after");
                return assertThat(nodes.answerTime()).contains(Duration.ofSeconds(1));
            }));
        }
    }

    private static void awaitEcho(Messages nodes, String text) {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        nodes.listen(heard::add);
        await(() -> {
            nodes.send(text);
            assertThat(heard).contains(text);
        });
    }

    @Test
    void a_roster_that_no_member_gives_is_a_failure() {
        assertThatThrownBy(() -> ClusterLocks.builder()
                        .peers(peers)
                        .keyDirectory(cluster)
                        .roster())
                .isInstanceOf(LocksUnavailableException.class)
                .hasMessageContaining(peers.get(0) + " refuses");
    }
}
